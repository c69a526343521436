@import io.spillway.cluster.api.text.PrintableWriter
@import java.util.List
@param List<List<String>> rows
@param int textColumns
<table>
<thead><tr>
@for(var cell : rows.getFirst().subList(0, textColumns))<th>${cell}</th>@endfor
@for(var cell : rows.getFirst().subList(textColumns, rows.getFirst().size()))<td>${cell}</td>@endfor
</tr></thead>
<tbody>
@for(var row : rows.subList(1, rows.size()))
<tr>@for(var cell : row.subList(0, textColumns))<th>${PrintableWriter.line(cell)}</th>@endfor
@for(var cell : row.subList(textColumns, row.size()))<td>${cell}</td>@endfor</tr>
@endfor
</tbody>
</table>
