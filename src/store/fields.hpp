#pragma once

// Visitors for `each_column` (columns.hpp) that bind the fields of a record to an SQL statement, or read them
// from a result row.

#include <concepts>
#include <limits>
#include <optional>
#include <string>

#include "store/columns.hpp"
#include "store/sqlite.hpp"

namespace hearsay::store {

/// Binds fields to the parameters of a statement, one after the other.
class FieldBinder {
 public:
  explicit FieldBinder(Statement& statement) : statement_(statement) {}

  void operator()(const std::string& text) const { statement_.bind(text); }
  void operator()(double real) const { statement_.bind(real); }
  template <std::integral Number>
  void operator()(Number number) const {
    statement_.bind(static_cast<std::int64_t>(number));
  }
  template <typename Time>
  void operator()(OrNever<Time> field) const {
    field.time == kNever ? statement_.bind_null() : (*this)(field.time);
  }
  template <typename Value>
  void operator()(const std::optional<Value>& value) const {
    value ? (*this)(*value) : statement_.bind_null();
  }

 private:
  Statement& statement_;
};

/// Executes a statement with these values as its parameters.
template <typename... Values>
void execute_with(Statement& statement, const Values&... values) {
  const FieldBinder bind(statement);
  for_all(bind, values...);
  statement.execute();
}

/// Reads fields from the columns of a row, one after the other.
class FieldReader {
 public:
  explicit FieldReader(Statement& row) : row_(row) {}

  void operator()(std::string& text) const { text = row_.take_text(); }
  void operator()(double& real) const {
    const bool none = row_.next_is_null();
    real = row_.take_real();
    if (none) real = std::numeric_limits<double>::quiet_NaN();
  }
  template <std::integral Number>
  void operator()(Number& number) const {
    number = static_cast<Number>(row_.take_number());
  }
  template <typename Time>
  void operator()(OrNever<Time> field) const {
    const bool never = row_.next_is_null();
    (*this)(field.time);
    if (never) field.time = kNever;
  }
  template <typename Value>
  void operator()(std::optional<Value>& value) const {
    if (row_.next_is_null()) return row_.skip();
    (*this)(value.emplace());
  }

 private:
  Statement& row_;
};

}  // namespace hearsay::store
