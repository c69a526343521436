@import io.spillway.dashboard.objects.Folder
@param Folder folder
@param String label
@param String first
@param String second
@param String look
<th scope="col" class="${look}" aria-sort="${folder.view().equals(first) ? "descending" : folder.view().equals(second) ? "ascending" : null}">@if(folder.showsVersions())${label}@else<a href="${folder.withView(folder.view().equals(first) ? second : first).link()}">${label}</a>@endif</th>
