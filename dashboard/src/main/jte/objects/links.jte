@import io.spillway.admin.ShareLinkAnswer
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.objects.ObjectLink
@param Visit visit
@param String bucket
@param ShareLinkAnswer[] links
@template.layout(visit = visit, title = "Share links of " + bucket, command = "spillway object link list", content = @`
  @template.objects.tabs(visit = visit, bucket = bucket, tab = "links")
  <section>
    @if(links.length == 0)
      <p>No link is active. To create one, open an object and choose Share.</p>
    @else
      <table class="stack" data-plain>
        <thead><tr><th scope="col">Object</th><th scope="col">Link ID</th><th scope="col">Expires</th><th scope="col"><span class="unseen">Actions</span></th></tr></thead>
        <tbody>
          @for(var link : links)
            <tr><td class="key"><a href="${new ObjectLink(bucket, link.key(), "").urlFor("object")}">${link.key()}</a></td><td data-name="Link ID"><code>${link.id()}</code></td><td data-name="Expires">@template.part.time(at = link.expires())</td>
              <td class="n">@if(visit.mayUseS3())<button class="danger" hx-post="/objects/${link.bucket()}/links/${link.id()}/revoke" hx-target="next .answer" hx-confirm="Revoke this link? Others to the same object keep working.">Revoke</button>@endif</td></tr>
          @endfor
        </tbody>
      </table>
    @endif
    <p><small>${visit.isTenant() ? "These are the links of your access key. " : ""}URLs that S3 clients presign, and links that a release of format 24 or earlier made, are not listed; they end with their access key.</small></p>
    <div class="answer" aria-live="polite"></div>
  </section>
`)
