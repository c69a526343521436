@import io.spillway.dashboard.Preview
@import io.spillway.dashboard.protect.PastFolder
@param PastFolder folder
@param String key
<section>
<div class="title"><h2 class="key">${PastFolder.name(key)}</h2><a class="button" href="${folder.urlOf("content", key)}">Download</a></div>
@template.objects.content(kind = Preview.of(key).kind(), url = folder.urlOf("content", key) + "&preview")
</section>
