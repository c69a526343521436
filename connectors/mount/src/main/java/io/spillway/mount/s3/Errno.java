package io.spillway.mount.s3;

/** Error numbers of Linux, which are the same on x86-64 and AArch64. */
public enum Errno {
    EPERM(1),
    ENOENT(2),
    EIO(5),
    EACCES(13),
    EEXIST(17),
    EINVAL(22),
    EFBIG(27),
    ENOSPC(28),
    ERANGE(34),
    ENAMETOOLONG(36),
    ENOTEMPTY(39),
    ENODATA(61),
    EILSEQ(84),
    EOPNOTSUPP(95),
    ESTALE(116),
    EDQUOT(122);

    private final int number;

    Errno(int number) {
        this.number = number;
    }

    /** The negative number by which a FUSE operation reports this error. */
    public int result() {
        return -number;
    }
}
