"""CRC-32C, which the standard library lacks.

A loop over bytes manages a few MB/s. So the message, as one large integer, is first halved repeatedly without changing
its remainder: the front half is multiplied by x^n modulo the polynomial, and added to the last n bits.
"""

from functools import cache

POLYNOMIAL = 0x1_1EDC6F41
REFLECTED_POLYNOMIAL = 0x82F63B78
# Below this length, the loop over bytes is faster than another fold.
FOLD_MIN_BITS = 512


def _table_entry(value: int) -> int:
    for _ in range(8):
        value = (value >> 1) ^ (REFLECTED_POLYNOMIAL if value & 1 else 0)
    return value


TABLE = [_table_entry(byte) for byte in range(256)]


@cache
def _remainder_exponents(power: int) -> list[int]:
    """Returns the exponents of the terms of x^power modulo the polynomial."""
    if power < 32:
        return [power]
    value = sum(1 << (2 * exponent + power % 2) for exponent in _remainder_exponents(power // 2))
    while value >> 32:
        value ^= POLYNOMIAL << (value.bit_length() - 33)
    return [exponent for exponent in range(32) if value >> exponent & 1]


def crc32c(data: bytes, previous: int = 0) -> int:
    state = previous ^ 0xFFFFFFFF
    bits = 8 * len(data)
    if bits > FOLD_MIN_BITS:
        message = int.from_bytes(data, "little") ^ state
        while bits > FOLD_MIN_BITS:
            kept = (1 << ((bits - 33).bit_length() - 1)) + 32
            folded = bits - kept
            front = message & ((1 << folded) - 1)
            product = 0
            for exponent in _remainder_exponents(kept):
                product ^= front << (32 - exponent)
            message = (message >> folded) ^ (product << (kept - folded - 32))
            bits = kept
        data, state = message.to_bytes(bits // 8, "little"), 0
    for byte in data:
        state = TABLE[(state ^ byte) & 0xFF] ^ (state >> 8)
    return state ^ 0xFFFFFFFF
