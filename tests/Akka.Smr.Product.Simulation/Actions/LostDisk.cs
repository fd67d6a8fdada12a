using Akka.Smr.Aggregates;
using Akka.Smr.Product.Simulation.Machines;
using Akka.Smr.Product.Simulation.Runner;
using Akka.Smr.TestKit.Storage;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>Ways to lose one server's disk, each followed by the runbook "A disk is lost".</summary>
internal static class LostDisk
{
    /// <summary>Wipes a server, if possible while a replica moves to it.</summary>
    public static bool Wipe(ProductRun run, SeededRandom random) => Lose(run, random, host => StartMoveTo(run, host));

    /// <summary>Changes or removes a stored row, or deletes a table file. The node must not serve wrong data.</summary>
    public static bool Corrupt(ProductRun run, SeededRandom random) => Lose(run, random, host =>
    {
        var disk = host.Node.Disk;
        run.Fleet.Stop(host);
        if (disk.Tables.List() is [_, ..] files && random.Chance(0.3))
        {
            disk.Tables.Delete(random.Pick(files));
        }
        else
        {
            var rows = (random.Chance(0.6) ? disk.Journal : disk.Snapshots).Rows;
            var (key, number, row) = random.Pick(
                [.. rows.Keys.Order(StringComparer.Ordinal).SelectMany(key => rows.Of(key).Select(row => (key, row.Key, row.Value)))]);
            byte[] changed = [.. row];
            if (row.Length > StoredRow.HeaderLength(row))
                changed[random.Next(StoredRow.HeaderLength(row), row.Length)] ^= 0x10;
            rows.Set(key, number, random.Chance(0.7) ? changed : null);
            run.Note($"damaged row {number} of {key}");
        }

        RunDamaged(run, random, host);
    });

    /// <summary>Cuts the power during a write, on a store that then shows the torn row.</summary>
    public static bool TearWrite(ProductRun run, SeededRandom random) => Lose(run, random, host =>
    {
        var (disk, latency) = (host.Node.Disk, host.Node.Disk.WriteLatency);
        (disk.ShowsTornWrites, disk.WriteLatency) = (true, Latency.Of(TimeSpan.FromMilliseconds(5)));
        run.Wait(2, () => disk.IsWriting);
        run.Wait(0.002);
        run.Fleet.Stop(host);
        (disk.ShowsTornWrites, disk.WriteLatency) = (false, latency);
        run.Count(disk.IsDamaged ? "write torn" : "write not torn");
        RunDamaged(run, random, host);
    });

    public static bool StartFromOldCopy(ProductRun run, SeededRandom random) => Lose(run, random, host =>
    {
        var image = new VolumeImage(host.Node.Disk);
        run.Wait(random.Seconds(1, 3));
        run.Fleet.Stop(host);
        image.WriteTo(host.Node.Disk);

        // Until the others have a leader, the copy could form a majority with one that lags.
        run.Health.AwaitService(run.Fleet.Client);
        RunDamaged(run, random, host);
    });

    /// <summary>Moves a group that a server lacks to that server, and returns when the group's status shows the change.</summary>
    private static void StartMoveTo(ProductRun run, Host target)
    {
        if (run.Regions is not [var region, ..]
            || run.Admin.PlanOf(region).Groups.LastOrDefault(group => !group.Needs(target.Name)) is not { } moved)
            return;
        var member = run.Fleet.Primaries.First(host => host.Name == moved.Members[0]);
        _ = member.Smr.Region(region).Move(moved.Number, moved.Members[^1], target.Name);
        for (var end = run.World.Now + TimeSpan.FromSeconds(3); run.World.Now < end; run.Wait(0.005))
        {
            if (run.Admin.Try(member, host => host.Smr.Status($"{region}.{moved.Number}"), out var status) is null
                && status.IntendedMembers.Count > 0)
            {
                run.Count("target of a move wiped");
                return;
            }
        }
    }

    private static void RunDamaged(ProductRun run, SeededRandom random, Host host)
    {
        // The others first get everything that this member has acknowledged.
        run.Wait(random.Seconds(0.5, 3));
        run.Fleet[host].IsSuspect = true;
        run.Fleet.Start(host);
        run.Wait(3);
    }

    private static bool Lose(ProductRun run, SeededRandom random, Action<Host> damage)
    {
        var host = random.Pick(run.Fleet.Primaries);

        // With a witness, a single disk may have the writes that were acknowledged during a fault.
        if (run.Plan.Layout.HasWitness)
            run.Health.AwaitReplication();
        else
            run.Health.AwaitPrimary();
        damage(host);
        run.Fleet.Wipe(host);
        run.Fleet[host].Joins = random.Chance(0.7);
        run.Fleet.Start(host);
        run.Faults.MayInterrupt(run.Fleet.Primaries, random, 2);
        run.Hurry(1.5);
        run.Admin.AddToGroups(host);
        run.Health.Settle();
        return true;
    }
}
