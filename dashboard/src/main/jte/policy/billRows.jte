@import java.util.List
@param List<List<String>> rows
@for(var row : rows)
<tr><td>${row.getFirst()}</td>
@for(var cell : row.subList(1, row.size() - 1))<td class="n">${cell}</td>@endfor
<td>${row.getLast()}</td></tr>
@endfor
