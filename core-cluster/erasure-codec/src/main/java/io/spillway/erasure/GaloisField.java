package io.spillway.erasure;

/** Arithmetic in GF(256) modulo x^8 + x^4 + x^3 + x^2 + 1. Addition is XOR. */
final class GaloisField {
    private static final int POLYNOMIAL = 0x11d;
    private static final int ORDER = 255;
    private static final int[] POWERS = new int[ORDER];
    private static final int[] LOGARITHMS = new int[ORDER + 1];

    static {
        int power = 1;
        for (int exponent = 0; exponent < ORDER; exponent++) {
            POWERS[exponent] = power;
            LOGARITHMS[power] = exponent;
            power = power < 0x80 ? power << 1 : power << 1 ^ POLYNOMIAL;
        }
    }

    private GaloisField() {}

    static int multiply(int a, int b) {
        return a == 0 || b == 0 ? 0 : POWERS[(LOGARITHMS[a] + LOGARITHMS[b]) % ORDER];
    }

    static int inverse(int nonZero) {
        return POWERS[(ORDER - LOGARITHMS[nonZero]) % ORDER];
    }

    /** Returns the weights with which the rows of an invertible matrix sum to {@code target} (Gauss-Jordan). */
    static int[] solve(int[][] rows, int[] target) {
        int size = rows.length;
        int[][] equations = new int[size][size + 1];
        for (int column = 0; column < size; column++) {
            for (int row = 0; row < size; row++) {
                equations[column][row] = rows[row][column];
            }
            equations[column][size] = target[column];
        }
        for (int pivot = 0; pivot < size; pivot++) {
            for (int below = pivot + 1; equations[pivot][pivot] == 0; below++) {
                addMultiple(equations[pivot], equations[below], 1);
            }
            int scale = inverse(equations[pivot][pivot]);
            for (int other = 0; other < size; other++) {
                if (other != pivot) {
                    addMultiple(equations[other], equations[pivot], multiply(equations[other][pivot], scale));
                }
            }
        }
        int[] weights = new int[size];
        for (int row = 0; row < size; row++) {
            weights[row] = multiply(equations[row][size], inverse(equations[row][row]));
        }
        return weights;
    }

    private static void addMultiple(int[] sum, int[] row, int factor) {
        for (int i = 0; i < sum.length; i++) {
            sum[i] ^= multiply(row[i], factor);
        }
    }
}
