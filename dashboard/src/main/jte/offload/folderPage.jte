@import io.spillway.dashboard.Words
@import io.spillway.dashboard.offload.FolderPage
@param FolderPage page
<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
@if(page.progress().isPresent())<meta http-equiv="refresh" content="1">@endif
<title>Archived files</title>
<style>
body { font: 16px/1.5 system-ui, sans-serif; max-width: 52rem; margin: 2rem auto; padding: 0 1rem; }
h1, td:first-child { overflow-wrap: anywhere; }
table { width: 100%; border-collapse: collapse; margin: 1rem 0; }
th, td { text-align: left; padding: .4rem .6rem .4rem 0; border-bottom: 1px solid #8884; }
.n { text-align: right; white-space: nowrap; }
.problem { border-left: 4px solid #c33; padding-left: .8rem; }
button { font: inherit; padding: .25rem .8rem; white-space: nowrap; }
@media (max-width: 36rem) {
  thead { display: none; }
  tr { display: flex; flex-wrap: wrap; align-items: center; justify-content: space-between; border-bottom: 1px solid #8884; }
  td { border: 0; }
  td:first-child { flex-basis: 100%; }
}
</style>
</head>
<body>
<main>
<h1>Archived files@if(!page.folder().isEmpty()) of <bdi>${FolderPage.visible(page.folder())}</bdi>@endif</h1>
@if(page.problem().isPresent())<p class="problem" role="alert">${page.problem().get()}</p>@endif
@if(page.progress().isPresent())
<p role="status">${page.progress().get()} You may close this page.</p>
@elseif(!page.files().isEmpty() || page.hidesFiles())
<p>These files were moved from the folder to the archive. A file that you put back appears in its folder again, for the
same people as before. Subfolders have notes and links of their own.</p>
<form method="post">
<button name="file" value="*">Put all back</button>
@if(page.hidesFiles())<p>Files that not all users of this folder may see are not named here. They return with all others.</p>@endif
<table>
<thead><tr><th scope="col">File</th><th scope="col" class="n">Last changed</th><th scope="col" class="n">Size</th><td></td></tr></thead>
<tbody>
@for(var file : page.files())
<tr><td><bdi>${FolderPage.visible(file.name())}</bdi></td>
<td class="n">${file.modified().map(time -> time.toString().substring(0, 10)).orElse("")}</td>
<td class="n">${Words.size(file.size())}</td>
<td class="n"><button name="file" value="${file.id()}" aria-label="Put back ${FolderPage.visible(file.name())}">Put back</button></td></tr>
@endfor
</tbody>
</table>
</form>
@elseif(page.problem().isEmpty() && page.next().isEmpty())
<p role="status">All archived files of this folder are back.</p>
@endif
@if(page.next().isPresent())<p><a href="?after=${page.next().get()}">More files</a></p>@endif
@if(page.helpdesk().isPresent())<p>${page.helpdesk().get()}</p>@endif
</main>
</body>
</html>
