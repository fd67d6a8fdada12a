using Akka.Actor;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Retries;
using static Released.Support;

namespace Released;

/// <summary>One member of a rolling upgrade. Its configuration is the same for every version, except for the hold.</summary>
internal sealed class UpgradeNode
{
    private readonly int _number;
    private readonly string _hold;
    private Node _node;
    private MemberLoad _load;
    private BookingLoad _bookings;

    public UpgradeNode(int number, string hold)
    {
        _number = number;
        _hold = hold;
        _node = Node.Member(number, hold, archives: false);
        _load = new MemberLoad(_node);
        _bookings = new BookingLoad(_node.System);
    }

    public Task<string> Execute(string[] words) => words switch
    {
        ["start", _] => Done(Task.CompletedTask),
        ["shut-down"] => Done(Stop()),
        ["set-up"] => Done(_load.SetUp()),
        ["join"] => Done(Join()),
        ["write", var round] => Done(_load.Write(int.Parse(round))),
        ["write", var round, var booking] => Done(Task.WhenAll(_load.Write(int.Parse(round)), _bookings.Write(int.Parse(booking)))),
        ["call", var number] => Done(_load.Call(int.Parse(number))),
        ["verify", var rounds, var bookings] => Done(Task.WhenAll(Verify(int.Parse(rounds)), _bookings.Verify(int.Parse(bookings)))),
        ["repair", var bookings] => Done(_bookings.Repair(int.Parse(bookings))),
        ["purge", var bookings] => Done(_bookings.Purge(int.Parse(bookings))),
        ["lead"] => EachGroup(group => Done(Lead(group))),
        ["snapshot"] => EachGroup(group => Done(Snapshot(group))),
        ["digests"] => EachGroup(async group => $"{await group.Digest()}"),
        ["levels"] => EachGroup(async group => $"{(await group.Status()).FeatureLevel}"),
        ["split", var name] => Done(ChangeShards(name, region => region.Split(1), expected: 2)),
        ["merge"] => Done(ChangeShards("carts", region => region.Merge(2, into: 1), expected: 1)),
        ["start-archive"] => Done(StartArchive()),
        ["backup"] => Done(Backup()),
        ["restore", var rounds, var bookings] => Done(Restore(int.Parse(rounds), int.Parse(bookings))),
        _ => throw new ArgumentException($"Unknown command: {string.Join(' ', words)}"),
    };

    private static async Task<string> Done(Task work)
    {
        await work;
        return "done";
    }

    private static async Task Snapshot(SmrClient group)
    {
        var applied = (await group.Status()).AppliedIndex;
        await Until($"{group.Group} has truncated its log", async () =>
        {
            (await group.TakeSnapshot()).ValueOrThrow();
            return (await group.Status()).FirstLogIndex > applied;
        });
    }

    private static string[] Segments() => Directory.Exists(Node.Archive) ? Directory.GetFiles(Node.Archive, "*.segment") : [];

    private static Task AwaitNewSegments(int count)
    {
        var before = Segments();
        return Until($"the archive has {count} new segments", () => Task.FromResult(Segments().Except(before).Count() >= count));
    }

    private static Task Restore(int rounds, int bookings) =>
        Task.WhenAll(Node.Restored($"restore-from = \"{Load<string>("segment")}\"", isOfUpgrade: true).Select(async node =>
        {
            var load = new MemberLoad(node);
            var bookingLoad = new BookingLoad(node.System);
            await node.ResumeRegions();
            await bookingLoad.ResumeAfterRestore();
            await Task.WhenAll(load.Verify(rounds, Node.PolicyAfterRestore), bookingLoad.Verify(bookings));
            await node.System.Terminate();
        }));

    private async Task Join()
    {
        await EachGroup(async group =>
        {
            var committed = (await group.Status()).CommitIndex;
            return await Done(Until($"{group.Group} has caught up", async () => (await group.Status()).AppliedIndex >= committed));
        });
        _node.StartCopying();
    }

    private async Task Verify(int rounds)
    {
        await _node.UntilCopied(rounds);
        await _load.Verify(rounds, Node.Policy(quorum: 2));
    }

    private Task Lead(SmrClient group) =>
        Until($"{_node.Name} leads {group.Group}", async () => (await group.TransferLeadership(_node.Name)).IsDone);

    private async Task StartArchive()
    {
        await Restart(archives: true);
        await Join();
        await AwaitNewSegments(1);
    }

    /// <summary>Takes a backup, and finds a segment of the archive with the same writes. The first new one may have an older cut.</summary>
    private async Task Backup()
    {
        await Task.WhenAll(
            Until("the backup is taken", async () => await _node.Smr.Backup("cluster.backup") is not null), AwaitNewSegments(2));
        Save("segment", Segments().MaxBy(File.GetLastWriteTimeUtc)!.Replace('\\', '/'));

        // A replica retains entries for an archive until it restarts, which would keep it from sending snapshots.
        await Restart(archives: false);
        await Join();
    }

    private async Task Stop()
    {
        await CoordinatedShutdown.Get(_node.System).Run(CoordinatedShutdown.ClrExitReason.Instance);
        await _node.System.WhenTerminated;
    }

    private async Task Restart(bool archives)
    {
        await Stop();
        _node = Node.Member(_number, _hold, archives);
        _load = new MemberLoad(_node);
        _bookings = new BookingLoad(_node.System);
    }

    /// <summary>A handover ends without moving a slice if its shards are not ready in time, and must then be requested again.</summary>
    private Task ChangeShards(string name, Func<RegionClient, Task> change, int expected) =>
        Until($"{name} has {expected} shards", async () =>
        {
            var region = _node.Smr.Region(name);
            if ((await region.Plan()).ValueOrThrow() is not { Handovers.Count: 0 } plan)
                return false;
            if (plan.Slices.Distinct().Count() == expected)
                return true;
            await change(region);
            return false;
        });

    /// <summary>Applies a function to each replica of this node once it is healthy. Returns <c>GROUP=RESULT;...</c>.</summary>
    private async Task<string> EachGroup(Func<SmrClient, Task<string>> function)
    {
        List<string> groups = [.. Node.Actors, "coordination", "journal", "topics", "audit", "desk"];
        foreach (var region in Node.Regions.Append("bookings"))
        {
            await Until($"{region} has shards", async () => (await _node.Smr.Region(region).Plan()).Value?.Slices.Count > 0);
            var slices = (await _node.Smr.Region(region).Plan()).ValueOrThrow().Slices;
            groups.AddRange(slices.Append(0).Distinct().Order().Select(shard => $"{region}.{shard}"));
        }

        return string.Join(';', await Task.WhenAll(groups.Select(async name => $"{name}={await function(await HealthyReplica(name))}")));
    }

    private async Task<SmrClient> HealthyReplica(string name)
    {
        await Until($"the replica of {name} is healthy", async () =>
        {
            var status = await _node.Smr.Status(name);

            // A repair would hide that this version could not read its storage.
            Require(status is { Fault: null, Storage: null or { Corruptions: 0, Repairs: 0 } }, $"{status.Fault} {status.Storage}");
            return status is { IsHealthy: true, Leader: not null, MissingEvents: 0 } && status.Node == _node.Name;
        });
        return _node.Smr.Client(name);
    }
}
