#pragma once

// The only code that uses SQLite. Files and statements close by themselves. SQLite's errors become our own.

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

/// An open SQLite file. One thread at a time.
class Database {
 public:
  enum class Access {
    write,      ///< reads and writes; the file must be there
    read,       ///< only reads; other processes may write meanwhile
    immutable,  ///< only reads; nobody may write meanwhile; needs no other file beside it
    memory,     ///< an empty database in memory; the path only names it in errors
  };

  /// Opens a file. Until `opened` is called, this and all other functions throw InputError if the file is not
  /// an SQLite file, is damaged or may not be used, and CannotRun if it is locked or the disk is full.
  Database(const std::string& path, Access access);

  /// From now on, no error is the user's fault: all are CannotRun. Only a damaged file is still an
  /// InputError.
  void opened();

  /// Sets how long to wait if another process has locked the file.
  void set_busy_timeout(int milliseconds);

  /// Executes one or more statements that return no rows.
  void run(const std::string& sql);

  Statement prepare(std::string_view sql);

  /// The first column of the first row.
  std::int64_t number(std::string_view sql);
  std::string text(std::string_view sql);

  /// Replaces all of this database by a copy of another one.
  void copy(Database& from);

  /// All of the database, as the bytes of its file.
  std::string bytes();

  const std::string& path() const { return path_; }

  /// Throws an InputError that says `why` the file is not used.
  [[noreturn]] void refuse(const std::string& why) const;

  /// Throws the exception for `code`, the last error of SQLite.
  [[noreturn]] void fail(int code) const;

 private:
  friend class Statement;
  struct Close {
    void operator()(sqlite3* database) const;
  };

  std::string path_;
  std::unique_ptr<sqlite3, Close> handle_;
  std::map<std::string, sqlite3_stmt*, std::less<>> idle_;  // reusable statements, by their SQL
  bool opening_ = true;
};

/// A statement with parameters, which can be used many times. The database compiles each text only once, and
/// must outlive its statements. Errors are as those of the database.
class Statement {
 public:
  /// Binds the next parameter.
  void bind(std::int64_t value);
  void bind(double value);
  void bind(std::string_view value);  ///< must live as long as the statement uses it
  void bind_null();

  /// Goes to the next row; false: there is none.
  bool next();

  /// Executes a statement that returns no rows, and resets it.
  void execute();

  /// These read the next column of the current row.
  bool next_is_null() const;
  void skip() { ++column_; }
  std::int64_t take_number();
  double take_real();
  std::string take_text();

 private:
  friend class Database;
  struct GiveBack {
    void operator()(sqlite3_stmt* statement) const;
    Database* database;
  };

  Statement(Database& database, sqlite3_stmt* handle) : handle_(handle, {&database}) {}
  void check(int code) const;
  [[noreturn]] void fail(int code) const { handle_.get_deleter().database->fail(code); }

  std::unique_ptr<sqlite3_stmt, GiveBack> handle_;
  int parameter_ = 0;
  int column_ = 0;
};

/// A transaction that is undone unless it is committed.
class Transaction {
 public:
  /// Locks the database for writing: from now on, nobody else can write.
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
