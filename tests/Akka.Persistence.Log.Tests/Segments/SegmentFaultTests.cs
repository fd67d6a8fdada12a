using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.Tests.Disks;
using Akka.Persistence.Log.Tests.Workloads;
using Xunit;

namespace Akka.Persistence.Log.Tests.Segments;

/// <summary>
/// Injects faults at every step of a workload that creates, compacts, reuses and deletes segments, and at every step of the recovery that
/// follows. The expected states come from the same workload on SQLite. Background jobs run at once, or lag behind the writer.
/// </summary>
[Trait("Category", "Slow")]
public sealed class SegmentFaultTests
{
    private static readonly List<Action<IJournalStore>> Changes = CreateChanges();
    private static readonly List<string> States = CreateStates();

    [Fact]
    public void Workload_moves_idle_events_and_reuses_segments()
    {
        var disk = new SimulatedDisk();
        using var store = disk.Open();
        var names = new Dictionary<SimulatedFile, HashSet<string>>();
        foreach (var change in Changes)
        {
            change(store);
            store.SweepAll();
            foreach (var name in disk.Segments())
            {
                var file = disk.Find(disk.PathOf(name))!;
                names.TryAdd(file, []);
                names[file].Add(name);
            }
        }

        Assert.Equal(States[^1], store.Describe());
        Assert.DoesNotContain(Stores.SegmentName(1), disk.Segments());
        Assert.Contains(names.Values, static ofOneFile => ofOneFile.Count > 1);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Power_cut_at_any_step_keeps_acknowledged_changes(bool isLagging)
    {
        foreach (var (disk, done) in RunWithFaults(Fault.PowerCut, isLagging))
        {
            AssertRecovers(disk.AfterPowerCut(null), done);
            for (var seed = 0; seed < 2; seed++)
                AssertRecovers(disk.AfterPowerCutWithNewNames(new Random((100 * disk.FaultAt) + seed)), done);
        }
    }

    /// <summary>The cache may show data that a failed flush has not stored. Whatever a recovery shows must be durable.</summary>
    [Theory]
    [InlineData(Fault.Error, false)]
    [InlineData(Fault.Error, true)]
    [InlineData(Fault.Full, false)]
    [InlineData(Fault.ShortWrite, true)]
    [Hazard(68)]
    public void State_that_is_recovered_after_an_IO_error_at_any_step_is_durable(Fault fault, bool isLagging)
    {
        foreach (var (disk, done) in RunWithFaults(fault, isLagging))
        {
            var found = disk.Describe();
            Assert.Contains(found, States.Skip(done).Take(2));
            Assert.Equal(found, disk.AfterPowerCut(null).Describe());
            AssertRecovers(disk, done);
        }
    }

    [Fact]
    public void Second_fault_at_any_step_of_the_recovery_keeps_acknowledged_changes()
    {
        foreach (var (first, done) in RunWithFaults(Fault.PowerCut))
        {
            for (var step = 1; ; step++)
            {
                var second = first.AfterPowerCut(new Random(first.FaultAt), step);
                Assert.True(Record.Exception(() => second.Open().Dispose()) is null or SimulatedFaultException);
                if (!second.IsDead)
                    break;
                Assert.Contains(second.AfterPowerCutWithNewNames(new Random(step)).Describe(), States.Skip(done).Take(2));
            }
        }
    }

    [Fact]
    [Hazard(43)]
    public async Task Failed_flush_fails_its_write_and_is_not_retried()
    {
        var probe = new SimulatedDisk();
        using (var store = probe.Open())
            store.Write("p", 1500);
        var disk = new SimulatedDisk { FaultAt = probe.Steps, Fault = Fault.Error };
        var log = new EventLog(() => disk.Open());

        await Assert.ThrowsAsync<SimulatedFaultException>(() => log.Write([("p", Stores.Event("p", 1, 1500))], true));
        Assert.Equal(disk.FaultAt, disk.Steps);

        // The first event is visible, so the acknowledgement of the second must make both durable.
        await log.Write([("p", Stores.Event("p", 2, 10))], true);
        using (var recovered = disk.AfterPowerCut(null).Open())
            Assert.Equal([1, 2], recovered.Read("p", 1, 2, 2).Select(static read => read.SequenceNr));

        // This code may be running on the log's thread, which cannot wait for itself.
        Assert.True(await Task.Run(() => log.Stop(TimeSpan.FromMinutes(1))));
    }

    /// <summary>Checks that a disk has the acknowledged changes and possibly the next one, and that the workload can continue.</summary>
    private static void AssertRecovers(SimulatedDisk disk, int done)
    {
        using (var store = disk.Open())
        {
            var found = store.Describe();
            Assert.Contains(found, States.Skip(done).Take(2));
            done = found == States[done] ? done : done + 1;
            foreach (var change in Changes.Skip(done).Take(3))
            {
                change(store);
                store.SweepAll();
                done++;
            }
        }

        Assert.Equal(States[done], disk.AfterPowerCut(null).Describe());
    }

    /// <summary>For each step, returns the disk after a fault at that step, and the number of acknowledged changes.</summary>
    private static IEnumerable<(SimulatedDisk Disk, int Done)> RunWithFaults(Fault fault, bool isLagging = false)
    {
        for (var step = 1; ; step++)
        {
            var (disk, done) = (new SimulatedDisk { FaultAt = step, Fault = fault }, 0);
            var failure = Record.Exception(() =>
            {
                var background = new Queue<Action>();
                using var store = isLagging ? disk.OpenWith(background) : disk.Open();
                foreach (var change in Changes)
                {
                    change(store);
                    done++;
                    store.SweepAll();
                    if (background.TryDequeue(out var job))
                        job();
                }

                store.PrepareForClose();
            });
            if (disk.Steps < step)
                yield break;
            if (!disk.IsDead && disk.AfterKill is null)
                continue;

            // The failure of a background job fails no request.
            if (failure is not null)
                Assert.IsType<SimulatedFaultException>(failure.GetBaseException());
            yield return (disk, done);
        }
    }

    private static List<Action<IJournalStore>> CreateChanges()
    {
        List<Action<IJournalStore>> changes =
        [
            static store => store.Write("gone", 100, count: 2),
            static store => store.DeleteTo("gone", long.MaxValue),
        ];
        for (var round = 0; round < 3; round++)
        {
            for (var write = 0; write < 5; write++)
            {
                changes.Add(static store => store.Write("idle", 300));
                changes.Add(static store => store.Write("busy", 1100, count: 3));
            }

            changes.Add(static store => store.DeleteTo("busy", store.HighestOf("busy") - 1));
        }

        for (var write = 0; write < 3; write++)
            changes.Add(static store => store.Write("large", 9000));
        changes.Add(static store => store.DeleteTo("idle", 7));

        // The sweep after an earlier deletion can share a flush with this one, which empties a segment.
        changes.Add(static store =>
        {
            store.Begin();
            store.Delete("large", 2);
            store.Sweep("");
            store.Commit();
        });
        return changes;
    }

    private static List<string> CreateStates()
    {
        using var store = new SimulatedDisk().Open(Formats.Sqlite);
        List<string> states = [store.Describe()];
        foreach (var change in Changes)
        {
            change(store);
            states.Add(store.Describe());
        }

        return states;
    }
}
