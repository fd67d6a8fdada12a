using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Slots;
using Akka.Smr.Storage.Slots.Writing;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Akka.Smr.TestKit.Storage;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.InCluster.Slots;

/// <summary>Tests the writer of a slot by itself, on a simulated database that fails.</summary>
[Trait("Clock", "Virtual")]
public sealed class SlotWriterTests
{
    private const string Id = "events";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    public static TheoryData<ulong> Seeds => [.. Soak.Range(10, 1000)];

    [Theory]
    [InlineData(WriteFault.Fails)]
    [InlineData(WriteFault.FailsButLands)]
    [InlineData(WriteFault.Unknown)]
    public void Write_with_an_unknown_outcome_succeeds(WriteFault fault) => SimulatedWorld.Run(1, world =>
    {
        var holder = new Holder(world, "a", claim: 1);
        holder.Disk.FailNextWrite(fault);

        Assert.True(holder.Await(holder.Append(1)));

        Assert.Equal([1], holder.Disk.EventsOf(Id));
    });

    [Fact]
    public void Write_that_is_visible_fails_unless_a_later_commit_confirms_it() => SimulatedWorld.Run(1, world =>
    {
        var holder = new Holder(world, "a", claim: 1);
        for (var count = 0; count < 100; count++)
            holder.Disk.FailNextWrite(WriteFault.FailsButLands);

        Assert.False(holder.Await(holder.Append(1)));

        holder.Disk.CancelFaults();
        Assert.Equal(1, holder.Await(holder.ReadHighest()));
    });

    [Fact]
    public void Batch_that_the_database_refuses_fails_and_the_next_one_succeeds() => SimulatedWorld.Run(1, world =>
    {
        var holder = new Holder(world, "a", claim: 1);
        holder.Await(holder.Append(1));

        Assert.False(holder.Await(holder.Append(1)));

        Assert.True(holder.Await(holder.Append(2)));
    });

    [Fact]
    public void Batch_of_a_former_holder_does_not_land_and_its_loads_fail() => SimulatedWorld.Run(1, world =>
    {
        var former = new Holder(world, "a", claim: 1);
        former.Await(former.Append(1));
        former.Disk.Stall();
        var late = former.Append(2);
        world.RunUntil(() => former.Disk.IsWriting, Patience);

        var successor = new Holder(world, "b", claim: 2);
        former.Disk.Resume();

        Assert.False(former.Await(late));
        Assert.Null(former.Await(former.ReadHighest()));
        Assert.Equal(1, successor.Await(successor.ReadHighest()));
    });

    [Fact]
    public void Nothing_is_read_or_written_after_the_database_has_lost_a_batch() => SimulatedWorld.Run(1, world =>
    {
        var holder = new Holder(world, "a", claim: 1);
        var standby = new DiskImage(world["a"]);
        holder.Await(holder.Append(1));

        standby.Restore();

        Assert.Null(holder.Await(holder.ReadHighest()));
        Assert.False(holder.Await(holder.Append(2)));
        Assert.Empty(holder.Disk.EventsOf(Id));
    });

    [Fact]
    public void Chunks_wait_for_a_standby_that_lags_and_records_do_not() => SimulatedWorld.Run(1, world =>
    {
        const int Chunks = 100;
        var lag = TimeSpan.FromSeconds(1);
        world.Database.Primary.StandbyLag = lag;
        var holder = new Holder(world, "a", claim: 1);
        var chunk = new byte[1 << 20];
        var written = new List<TimeSpan>();

        for (var number = 1; number <= Chunks; number++)
        {
            var saved = holder.Save(number, chunk);
            var before = world.Now;
            Assert.True(holder.Await(holder.Append(number)));
            Assert.InRange(world.Now - before, TimeSpan.Zero, lag / 10);
            Assert.True(holder.Await(saved));
            written.Add(world.Now);
        }

        // The writer retains 63 of them.
        Assert.All(written.Zip(written.Skip(63)), pair => Assert.InRange(pair.Second - pair.First, lag, 4 * lag));
    });

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Every_request_gets_a_true_reply_and_no_write_lands_after_a_later_load(ulong seed) => SimulatedWorld.Run(seed, world =>
    {
        var random = world.RandomOf("requests");
        var holder = new Holder(world, "a", claim: 1);
        List<Task<bool>> writes = [];
        List<(int Writes, Task<Loaded?> Result)> loads = [];
        for (var step = 0; step < 200; step++)
        {
            if (random.Chance(0.4))
                holder.Disk.FailNextWrite(random.Pick([WriteFault.Fails, WriteFault.FailsButLands, WriteFault.Unknown]));
            if (random.Chance(0.1))
                holder.Disk.FailNextRead();
            if (random.Chance(0.01))
            {
                holder.Disk.Stall();
                world.After(TimeSpan.FromSeconds(random.Next(15)), "resume", holder.Disk.Resume);
            }

            writes.Add(holder.Append(writes.Count + 1));
            if (random.Chance(0.3))
                loads.Add((writes.Count, holder.Read()));
            world.RunFor(TimeSpan.FromMicroseconds(random.Next(random.Pick([300, 300_000]))));
        }

        world.RunFor(TimeSpan.FromMinutes(1));
        var stored = holder.Disk.EventsOf(Id);
        Assert.All(writes, static write => Assert.True(write.IsCompleted));
        Assert.All(writes.Index().Where(one => holder.Await(one.Item)), one => Assert.Contains(one.Index + 1, stored));
        foreach (var (earlier, load) in loads)
        {
            if (holder.Await(load)?.Events.Select(static row => row.SequenceNr) is { } read)
                Assert.Equal(stored.Where(number => number <= earlier), read.Where(number => number <= earlier));
        }
    });

    /// <summary>A node that has claimed the only slot, and whose writer is idle.</summary>
    private sealed class Holder
    {
        private readonly SimulatedWorld _world;
        private readonly IActorRef _writer;

        public Holder(SimulatedWorld world, string name, long claim)
        {
            _world = world;
            var node = world.AddNode(name, ConfigurationFactory.ParseString(SharedDatabase.Settings));
            var system = node.Start();
            var settings = new GroupSettings { Name = "numbers", JournalPluginId = "akka.persistence.journal.simulated" };
            var database = SimulatedSlotDatabase.Open(system, settings);
            var stored = StoredClaim.Of(settings, slot: 1, new SlotClaim(claim, "member", name, Process: claim) { HasWriter = true });
            world.RunUntil(database.Claim(stored, [(stored.Id, claim - 1)]), Patience);
            _writer = system.ActorOf(SlotWriter.Props(database, stored, Patience));
            Disk = node.Disk;
            Await(Read());
        }

        public SimulatedDisk Disk { get; }

        public T Await<T>(Task<T> task) => _world.RunUntil(task, SlotWorld.Long);

        /// <summary>Returns true if the write has succeeded. A second reply would throw.</summary>
        public Task<bool> Append(long number) => Write(new EventRow(Id, number, Time: 0, new RowPayload(4, "", [1])));

        public Task<bool> Save(long number, byte[] bytes) =>
            Write(new SnapshotRow("chunks", number, Time: 0, new RowPayload(4, "", bytes)));

        /// <summary>Returns null if the load has failed.</summary>
        public Task<Loaded?> Read() => Load<Loaded?>(static loaded => loaded);

        public Task<long?> ReadHighest() => Load<long?>(static loaded => loaded.Highest);

        private Task<bool> Write(Storage.PostgreSql.RowChange row)
        {
            var reply = new TaskCompletionSource<bool>();
            _writer.Tell(new SlotRequest.Write([row], () => reply.SetResult(true), _ => reply.SetResult(false)), ActorRefs.NoSender);
            return reply.Task;
        }

        private Task<T?> Load<T>(Func<Loaded, T> select)
        {
            var reply = new TaskCompletionSource<T?>();
            var query = new SlotQuery.Events(Id, 1, long.MaxValue, long.MaxValue);
            _writer.Tell(
                new SlotRequest.Load(query, loaded => reply.SetResult(select(loaded)), _ => reply.SetResult(default)), ActorRefs.NoSender);
            return reply.Task;
        }
    }
}
