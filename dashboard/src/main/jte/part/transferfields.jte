@param String side = "Destination"
@param boolean files = true
<label>${side} bucket <input name="bucket" required autocomplete="off" placeholder="archive"></label>
<label>${side} prefix <input name="prefix" autocomplete="off" placeholder="none"></label>
<label>Rate limit per second <input name="rate" autocomplete="off" placeholder="none, or 50MB"></label>
<label>Exclude <input name="exclude" autocomplete="off" placeholder=".snapshot, *.tmp"></label>
<label class="check"><input type="checkbox" name="overwrite" value="yes"> Overwrite newer data</label>
@if(files)
<label class="check"><input type="checkbox" name="checksum" value="yes"> Compare checksums</label>
@endif
