#pragma once

// The math functions that random durations need, with bit-identical results on every machine.
//
// The results of the C library differ between its versions and between processors. A difference in the last
// bit can move a message by a microsecond, and so change a whole run. These functions use only + - * / and
// sqrt on doubles, whose rounding IEEE 754 specifies exactly.

namespace hearsay {

/// The natural logarithm of x, 0 < x < infinity, with a relative error below 1e-14.
double portable_ln(double x);

/// e to the x, -700 <= x <= 700, with a relative error below 1e-14.
double portable_exp(double x);

/// The quantile of the standard normal distribution for the probability `tail`, e^-25 <= tail <= 1/2. It is
/// never positive. Its relative error is below 1e-14. Source: M. J. Wichura, "Algorithm AS 241: the
/// percentage points of the normal distribution", Applied Statistics 37 (1988), routine PPND16.
double portable_normal_deviate(double tail);

}  // namespace hearsay
