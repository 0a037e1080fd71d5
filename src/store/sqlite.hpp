#pragma once

// An RAII wrapper around SQLite, and the only code that calls it. SQLite's error codes become Hearsay's
// exceptions.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>

struct sqlite3;
struct sqlite3_stmt;

namespace hearsay::store {

class Statement;

/// A connection to an SQLite file. Not thread-safe.
class Database {
 public:
  enum class Access {
    write,      ///< Read and write. The file must exist.
    read,       ///< Read only. Other processes may write concurrently.
    immutable,  ///< Read only, without locks or auxiliary files. No process may write concurrently.
    memory,     ///< An empty in-memory database. The path is used only in error messages.
  };

  /// Opens a file. Until `opened` is called, all functions throw `InputError` if the file is not an SQLite
  /// file, is damaged or is inaccessible, and `CannotRun` if it is locked or the disk is full.
  Database(const std::string& path, Access access);

  /// Marks the end of opening. Later errors are not caused by a bad argument of the user, so they throw
  /// `CannotRun`. Only a damaged file still throws `InputError`.
  void opened();

  /// Sets how long to wait if another process has locked the file.
  void set_busy_timeout(int milliseconds);

  /// Executes one or more statements that return no rows.
  void run(const std::string& sql);

  Statement prepare(std::string_view sql);

  /// Run a query, and return the first column of its first row.
  std::int64_t number(std::string_view sql);
  std::string text(std::string_view sql);

  /// Replaces the contents of this database with a copy of `from`.
  void copy(Database& from);

  /// Serializes the database to the bytes of an SQLite file.
  std::string bytes();

  const std::string& path() const { return path_; }

  /// Throws an `InputError` with the file's path and `why`.
  [[noreturn]] void refuse(const std::string& why) const;

  /// Throws the exception that corresponds to `code`, which must be SQLite's latest error.
  [[noreturn]] void fail(int code) const;

 private:
  friend class Statement;
  struct Close {
    void operator()(sqlite3* database) const;
  };

  std::string path_;
  std::unique_ptr<sqlite3, Close> handle_;
  // A cache of prepared statements that are not in use, by their SQL.
  std::map<std::string, sqlite3_stmt*, std::less<>> idle_;
  bool opening_ = true;
};

/// A reusable prepared statement. Its destructor returns it to the cache of its `Database`, which must
/// outlive it. Errors are thrown as `Database` describes.
class Statement {
 public:
  /// Binds the next parameter.
  void bind(std::int64_t value);
  void bind(double value);
  void bind(std::string_view value);  ///< Does not copy: `value` must outlive the statement's execution.
  void bind_null();

  /// Advances to the next row. Returns false if there is none.
  bool next();

  /// Executes a statement that returns no rows, and resets it.
  void execute();

  /// These functions read the current row from left to right. All but `next_is_null` advance to the next
  /// column.
  bool next_is_null() const;
  void skip() { ++column_; }
  std::int64_t take_number();
  double take_real();
  std::string take_text();

 private:
  friend class Database;
  struct ReturnToCache {
    void operator()(sqlite3_stmt* statement) const;
    Database* database;
  };

  Statement(Database& database, sqlite3_stmt* handle) : handle_(handle, {&database}) {}
  void check(int code) const;
  [[noreturn]] void fail(int code) const { handle_.get_deleter().database->fail(code); }

  std::unique_ptr<sqlite3_stmt, ReturnToCache> handle_;
  int parameter_ = 0;
  int column_ = 0;
};

/// A transaction that is rolled back on destruction unless it was committed.
class Transaction {
 public:
  /// Begins the transaction, and takes the write lock immediately.
  explicit Transaction(Database& database) : database_(database) { database_.run("BEGIN IMMEDIATE"); }
  ~Transaction();
  Transaction(const Transaction&) = delete;
  Transaction& operator=(const Transaction&) = delete;

  void commit();

 private:
  Database& database_;
  bool committed_ = false;
};

}  // namespace hearsay::store
