package io.spillway.cli.text;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.spillway.cluster.api.text.PrintableWriter;

/**
 * A text table that right-aligns numbers and omits empty columns. Columns beyond 80 characters continue on an indented
 * line.
 */
public final class TextTable {
    private static final String GAP = "  ";
    private static final String INDENT = "    ";

    private final List<List<String>> rows = new ArrayList<>();

    public TextTable(String... headings) {
        rows.add(List.of(headings));
    }

    public void add(Object... cells) {
        rows.add(List.of(cells).stream().map(cell -> PrintableWriter.line(cell.toString())).toList());
    }

    @Override
    public String toString() {
        List<List<Integer>> lines = layOutColumns();
        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            for (List<Integer> columns : lines) {
                String indent = columns.equals(lines.getFirst()) ? "" : INDENT;
                StringBuilder line = new StringBuilder(indent);
                columns.forEach(column -> line.append(pad(row.get(column), column)).append(GAP));
                String plain = line.toString().stripTrailing();
                if (plain.length() > Paragraph.WIDTH) {
                    text.append(Paragraph.of(indent, plain));
                } else if (!plain.isEmpty()) {
                    text.append(plain).append('\n');
                }
            }
        }
        return text.toString();
    }

    /** Returns the column indexes for each output line of a row. */
    private List<List<Integer>> layOutColumns() {
        List<List<Integer>> lines = new ArrayList<>(List.of(new ArrayList<>()));
        int used = 0;
        for (int column = 0; column < rows.getFirst().size(); column++) {
            int width = width(column);
            if (cells(column).stream().allMatch(String::isEmpty) && rows.size() > 1) {
                continue;
            }
            if (used + width > Paragraph.WIDTH && used > 0) {
                lines.add(new ArrayList<>());
                used = INDENT.length();
            }
            lines.getLast().add(column);
            used += width + GAP.length();
        }
        return lines;
    }

    private List<String> cells(int column) {
        return IntStream.range(1, rows.size()).mapToObj(row -> rows.get(row).get(column)).toList();
    }

    private int width(int column) {
        return rows.stream().mapToInt(row -> row.get(column).length()).max().orElse(0);
    }

    private String pad(String cell, int column) {
        String space = " ".repeat(width(column) - cell.length());
        boolean number = cells(column).stream().allMatch(other -> other.matches("-?[0-9.,]+( [KMGT]?i?B)?"));
        return number ? space + cell : cell + space;
    }
}
