using System.Text.RegularExpressions;
using Akka.Smr.Product.Simulation.Runner;
using Akka.Smr.Storage.Disks;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>Troubles of the disks of running nodes, which end without a restart or a change of members.</summary>
internal static class RunningDisks
{
    /// <summary>Corrupts a row of a replica at either site, and scrubs it. The node must then start without finding corruption.</summary>
    public static bool CorruptAndScrub(ProductRun run, SeededRandom random)
    {
        run.Health.Settle();
        var host = random.Pick([.. run.Fleet.Primaries, .. run.Fleet.Standbys]);
        var group = random.Pick([.. run.Health.AwaitPrimary().Select(static surveyed => surveyed.Name).Where(HasReplica)]);
        var rows = (random.Chance(0.5) ? host.Node.Disk.Journal : host.Node.Disk.Snapshots).Rows;
        var kinds = run.Fleet.Primaries.Count > 1 ? "snap|events$" : "snap";
        var own = $@"^smr[:-]{Regex.Escape(group)}[:-]{host.Name}($|:[^:]+(:mark)?$|-\w+-({kinds}))";
        var keys = rows.Keys.Where(key => Regex.IsMatch(key, own) && rows.Of(key).Count > 0).Order(StringComparer.Ordinal).ToList();
        if (keys.Count == 0)
            return false;

        var key = random.Pick(keys);
        var (number, row) = random.Pick([.. rows.Of(key)]);
        if (row.Length > TestKit.Storage.StoredRow.HeaderLength(row))
            rows.Set(key, number, [.. row[..^1], (byte)~row[^1]]);
        run.Note($"damaged row {number} of {key}");
        run.Hurry(1);
        run.Count(Scrub().Repairs > 0 ? "scrub repaired" : "scrub found nothing");

        run.Fleet.Stop(host);
        run.Fleet.Start(host);
        run.Health.Settle();
        if (HasReplica(group))
            run.Require(Scrub().Corruptions == 0, "repaired by the scrub", $"{group} on {host} was still corrupt at its next start.");
        return true;

        bool HasReplica(string name) => host.Smr.Groups.Any(started => started.Name == name && started.HasReplica);

        SmrStorageStatus Scrub() => run.Admin.Call(
            "scrub",
            node => node.Smr.Client(group).Scrub(),
            static storage => storage.Repair ?? storage.Corruption ?? storage.Scrub!.Failure,
            [host]);
    }

    /// <summary>Fills one disk up to its reserve, which a majority survives, and then all of them. Finally frees the space.</summary>
    public static bool RunOutOfSpace(ProductRun run, SeededRandom random)
    {
        var (servers, full) = (run.Fleet.Primaries, new DiskSpace("data", Free: 1 << 20, Total: 1 << 30));
        run.Health.AwaitPrimary();
        random.Pick(servers).Node.Disk.Space = full;
        run.Hurry(1);
        run.Wait(1);
        if (servers.Count >= 3)
            run.Health.AwaitService(run.Admin.Any());

        servers.ForEach(server => server.Node.Disk.Space = full);
        run.Admin.Call("reject commands", host => run.Probe.Write(host), static isDone => isDone ? "A full group takes commands." : null);
        run.Hurry(1);
        run.Wait(random.Seconds(1, 3));

        servers.ForEach(static server => server.Node.Disk.Space = null);
        run.Health.Settle();
        run.Health.AwaitService(run.Admin.Any());
        return true;
    }
}
