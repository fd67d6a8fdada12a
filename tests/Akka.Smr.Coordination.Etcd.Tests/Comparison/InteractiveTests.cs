using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Comparison;

/// <summary>Like <see cref="CommandTests"/>, but for commands that run until they are interrupted.</summary>
[Collection(ComparedServers.Name)]
public class InteractiveTests(ComparedServers servers)
{
    [EtcdFact]
    public Task Watch() => Both(static async (server, next) =>
    {
        await using var watch = new Etcdctl(server, "watch", "w/", "--prefix", "--prev-kv", $"--rev={next}", "-w", "json");
        await Etcdctl.Run(server, ["put", "w/a", "first"]);
        await watch.Until("Zmlyc3Q=");
        await Etcdctl.Run(server, ["put", "w/a", "second"]);
        await watch.Until("c2Vjb25k");
        await Etcdctl.Run(server, ["put", "elsewhere", "1"]);
        await Etcdctl.Run(server, ["txn"], "\nput w/b third\ndel w/a\n\n\n");
        return await watch.Until("dGhpcmQ=");
    });

    [EtcdFact]
    public Task Watch_several_from_standard_input() => Both(static async (server, next) =>
    {
        await using var watch = new Etcdctl(server, "watch", "-i");
        watch.WriteInput($"watch i/a --rev={next}\n");
        await Etcdctl.Run(server, ["put", "i/a", "one"]);
        await watch.Until("one");
        watch.WriteInput($"watch i/b i/d --rev={next} --prev-kv\n");
        await Etcdctl.Run(server, ["put", "i/c", "two"]);
        await watch.Until("two");
        await Etcdctl.Run(server, ["del", "i/a"]);
        await watch.Until("DELETE\ni/a\n");
        await Etcdctl.Run(server, ["del", "i/c"]);
        return await watch.Until("DELETE\ni/c\ntwo\n");
    });

    [EtcdFact]
    public Task Lock_passes_to_the_next_waiter() => Both(static async (server, _) =>
    {
        await using var first = new Etcdctl(server, "lock", "held");
        await first.Until("held/");
        await using var second = new Etcdctl(server, "lock", "held", "--ttl=20", "echo", "mine");
        await ComparedServers.AwaitKeyCount(server, "held/", 2);
        Assert.Empty(second.Output);
        first.Interrupt();
        return await first.WaitForExit() + await second.WaitForExit() + await Etcdctl.Run(server, ["get", "held/", "--prefix"]);
    });

    [EtcdFact]
    public Task Election_listener_sees_each_leader() => Both(static async (server, _) =>
    {
        await using var first = new Etcdctl(server, "elect", "chair", "ann");
        await first.Until("ann");
        await using var listener = new Etcdctl(server, "elect", "chair", "--listen");
        await listener.Until("ann");
        await using var second = new Etcdctl(server, "elect", "chair", "bob");
        await ComparedServers.AwaitKeyCount(server, "chair/", 2);
        Assert.Empty(second.Output);
        first.Interrupt();
        await second.Until("bob");
        await listener.Until("bob");
        second.Interrupt();
        return await first.WaitForExit() + await second.WaitForExit() + listener.Output;
    });

    [EtcdFact]
    public Task A_lease_is_kept_alive() => Both(static async (server, _) =>
    {
        var granted = await Etcdctl.Run(server, ["lease", "grant", "3"]);
        var lease = granted.Split(' ')[1];
        await using var keeper = new Etcdctl(server, "lease", "keep-alive", lease);
        await keeper.Until("keepalived");
        await Etcdctl.Run(server, ["lease", "revoke", lease]);

        // The number of keep-alive lines depends on timing.
        return granted + string.Join('\n', (await keeper.WaitForExit()).Split('\n').Distinct());
    });

    /// <summary>Runs the same scenario against both servers and compares the output.</summary>
    /// <param name="scenario">The scenario. Receives a server and the revision that the next change on it will create.</param>
    private async Task Both(Func<Uri, long, Task<string>> scenario)
    {
        var revision = await servers.Align();
        var outputs = await Task.WhenAll(servers.Servers.Select(server => scenario(server, revision + 1)));
        Assert.Equal(ComparedServers.Anonymize(outputs[0]), ComparedServers.Anonymize(outputs[1]));
    }
}
