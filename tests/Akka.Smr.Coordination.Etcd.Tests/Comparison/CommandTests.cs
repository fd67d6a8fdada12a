using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Comparison;

/// <summary>Checks that etcdctl prints the same output for this server as for a real etcd.</summary>
[Collection(ComparedServers.Name)]
public class CommandTests(ComparedServers servers)
{
    [EtcdFact]
    public Task Put_and_get() => servers.Compare("""
        put p/a 1
        put p/a 2 --prev-kv
        put p/b 3 -w json
        put p/b '' --ignore-value
        put p/none --ignore-value
        put p/c '' 
        put '' 1
        get p/a
        get p/a -w json
        get p/a -w fields
        get p/a --print-value-only
        get p/a --hex
        get p/none
        get ''
        get p/ --prefix
        get p/ --prefix --keys-only
        get p/ --prefix --limit=2 -w json
        get p/ --prefix --order=DESCEND
        get p/ --prefix --sort-by=VALUE --order=ASCEND
        get p/ --prefix --sort-by=VERSION --order=DESCEND --limit=1
        get p/ --prefix --sort-by=MODIFY --order=DESCEND
        get p/ --prefix --sort-by=CREATE --order=DESCEND -w json
        get p/b --from-key --limit=1
        get p/a p/c
        get p/a --consistency=s
        get p/a --rev=1000000
        """);

    [EtcdFact]
    public Task Delete() => servers.Compare("""
        put d/a 1
        put d/b 2
        put d/c 3
        put d/d 4
        del d/none
        del d/a
        del d/b --prev-kv
        del d/ --prefix --prev-kv -w json
        del d/ --prefix
        del ''
        put d/a 5 -w json
        get d/a -w fields
        """);

    [EtcdFact]
    public Task Transactions() => servers.Compare("""
        put t/a 1
        txn <<
        value("t/a") = "1"
        version("t/b") = "0"

        put t/a 2
        get t/a
        put t/b new

        get t/b

        <<
        txn -w json <<
        create("t/b") = "0"

        del t/a

        get t/ --prefix
        del t/b

        <<
        txn <<
        mod("t/a") > "0"

        get t/a


        <<
        txn <<
        value("t/a") != "2"

        put t/a never

        put t/a 3
        put t/a 4

        <<
        get t/ --prefix -w fields
        """);

    [EtcdFact]
    public Task Old_revisions_and_compaction() => servers.Compare("""
        put c/a 1 -w fields
        compaction 1000000
        compaction 2
        compaction 2
        get c/a --rev=1
        get c/a --rev=2
        watch c/a --rev=1
        """);

    [EtcdFact]
    public Task Leases() => servers.Compare("""
        lease grant 1
        lease revoke $LEASE
        lease grant 500 -w json
        lease grant 500
        put l/a 1 --lease=$LEASE
        put l/a 2 --ignore-lease
        put l/b 3 --lease=$LEASE
        put l/b 4
        get l/a
        lease timetolive 123
        lease timetolive $LEASE --keys
        lease keep-alive --once $LEASE
        lease revoke $LEASE
        get l/ --prefix
        lease revoke $LEASE
        lease keep-alive 123
        put l/a 1 --lease=123
        lease grant 9000000001
        """);

    [EtcdFact]
    public Task Alarms() => servers.Compare("""
        alarm list
        alarm disarm
        """);
}
