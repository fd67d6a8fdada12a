using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Store;
using Akka.Smr.Coordination.Tests.Simulated;
using Akka.Smr.Coordination.Tests.Store;
using Google.Protobuf;
using Xunit;
using static Akka.Smr.Coordination.Tests.Store.UnreplicatedStore;

namespace Akka.Smr.Coordination.Tests.Keys;

/// <summary>Values that exceed one message, between nodes with Akka's default frame size.</summary>
public sealed class LargeValueTests
{
    [Fact]
    public void Value_that_is_written_during_a_failover_is_applied_once_and_a_client_node_reads_and_watches_it() =>
        CoordinationWorld.Run(1, world =>
        {
            var (guest, first, second) = (world[CoordinationWorld.Guest], LargePut(1), LargePut(2));
            world.Await(guest.Keys.Put("a", "small"));
            var watch = guest.Keys.Watch(KeyRange.One("large"), new WatchOptions { WithPrevious = true }).GetAsyncEnumerator();
            var seen = watch.MoveNextAsync().AsTask();
            var before = world.Await(guest.Store.Group.Status());
            var put = guest.Store.ExecuteAnySize<PutResponse>(first);
            world.Await(guest.Store.Group.WaitForIndexAfter(before.AppliedIndex));
            Assert.False(put.IsCompleted);
            world.World[before.Leader!].Crash();
            Assert.Equal(3, world.Await(put).Header.Revision);
            world.Await(seen);

            world.Await(guest.Store.ExecuteAnySize<PutResponse>(second));
            world.Await(watch.MoveNextAsync().AsTask());
            Assert.Equal(first.Value.Span, watch.Current.Previous!.Value.Span);
            Assert.Equal(second.Value.Span, watch.Current.Entry.Value.Span);
            world.Await(guest.Keys.Put("z", "small"));
            Assert.Equal([5, 700_000, 5], world.Await(guest.Keys.List(KeyRange.Prefix(""))).Entries.Select(entry => entry.Value.Length));
        });

    [Fact]
    public void Staged_parts_survive_a_snapshot_in_any_order_until_they_expire()
    {
        var (store, command) = (new UnreplicatedStore(), new LargeCommand { Put = LargePut(1) });
        var bytes = command.ToByteArray();
        var id = store.Execute<Staged>(new StagePart { Offset = 9, Data = ByteString.CopyFrom(bytes.AsSpan(9)) }).Id;
        var run = new RunStaged { Id = id, Length = bytes.Length };
        Assert.Null(store.State.Staged.Assemble(run));
        store.Execute<Staged>(new StagePart { Id = id, Data = ByteString.CopyFrom(bytes, 0, 9) });
        store.Restore();

        Assert.Equal(command, StagedParts.Expire(store.State, StagedParts.Retention.Ticks - 1).Staged.Assemble(run));
        Assert.Equal(0, StagedParts.Expire(store.State, StagedParts.Retention.Ticks).Staged.Bytes);
    }

    [Fact]
    public void Replaced_value_is_readable_as_long_as_a_retained_revision_has_it()
    {
        var store = new UnreplicatedStore();
        var read = new ReadValue { Key = Bytes("k"), ModRevision = store.Put("k", "first"), Offset = 1, Length = 3 };
        store.Execute(new CompactionRequest { Revision = store.Put("other") });
        var replacedAt = store.Put("k", "second");
        store.Restore();
        Assert.Equal(new ValuePart { Data = Bytes("irs") }, LargeValues.Read(store.State, read, store.Now));

        store.Execute(new CompactionRequest { Revision = replacedAt });
        store.Restore();
        Assert.Equal(StoreError.Compacted, Assert.IsType<StoreError>(LargeValues.Read(store.State, read, store.Now)).Code);
    }

    private static PutRequest LargePut(int seed)
    {
        var value = new byte[700_000];
        new Random(seed).NextBytes(value);
        return new PutRequest { Key = Bytes("large"), Value = ByteString.CopyFrom(value) };
    }
}
