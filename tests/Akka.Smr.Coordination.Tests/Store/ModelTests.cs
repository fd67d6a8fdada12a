using System.Buffers;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Store;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Store;

/// <summary>Checks that the store behaves like <see cref="NaiveStore"/> for random commands.</summary>
[Trait("Category", "Slow")]
public sealed class ModelTests
{
    private const int Seeds = 150;
    private const int Commands = 120;

    [Fact]
    public void Store_matches_the_reference_model_for_random_commands()
    {
        for (var seed = 1; seed <= Seeds; seed++)
        {
            try
            {
                Run(new Random(seed));
            }
            catch (Exception failure)
            {
                throw new InvalidOperationException($"Seed {seed}: {failure.Message}", failure);
            }
        }
    }

    private static void Run(Random random)
    {
        var (store, model, commands) = (new UnreplicatedStore(), new NaiveStore(), new RandomCommands(random));
        store.Execute<StoreStatus>(new LimitHistory { MaxRevisions = random.Next(10, 80) });
        for (var step = 0; step < Commands; step++)
        {
            var command = commands.Next(model.Revision);
            var expected = model.Do(command, store.Time.Ticks);
            Assert.Equal(expected, Comparable(store.Execute(command)));

            store.Time += TimeSpan.FromMilliseconds(random.Next(400));
            model.EndDue(store.Time.Ticks);
            store.Execute(new EndSessions());
            if (random.Next(10) == 0)
                Restore(store);

            Assert.Equal(model.Revision, store.State.Revision);
            Assert.True(store.State.Compacted >= model.Compacted);
            Assert.True(model.Revision - store.State.History.First + 1 <= store.State.Limits.Revisions);
            model.Compacted = store.State.Compacted;
            var range = commands.Range(model.Revision);
            Assert.Equal(model.Do(range, 0), Comparable(store.Execute(range)));
            CheckChanges(random, store, model, commands.Span());
        }
    }

    // The model's replies have no Raft term, and only the ids of sessions.
    private static object Comparable(object reply)
    {
        switch (reply)
        {
            case StoreError error: return error.Code;
            case Protos.Sessions sessions: return sessions.Sessions_.Select(session => session.Id).ToArray();
        }

        var message = ((IMessage)reply).ToByteArray();
        var copy = (IMessage)((IMessage)reply).Descriptor.Parser.ParseFrom(message);
        ((ResponseHeader)copy.Descriptor.FindFieldByName("header").Accessor.GetValue(copy)).RaftTerm = 0;
        return copy;
    }

    private static void Restore(UnreplicatedStore store)
    {
        var before = Digest(store.State);
        store.Restore();
        Assert.Equal(before, Digest(store.State));
    }

    private static string Digest(StoreState state)
    {
        var bytes = new ArrayBufferWriter<byte>();
        StoreParts.Write(state, bytes);
        return Convert.ToHexString(bytes.WrittenSpan);
    }

    /// <summary>
    /// Reads the changes page by page from a random revision. None may be missing or repeated, and a revision that fits a page must not be
    /// split.
    /// </summary>
    private static void CheckChanges(Random random, UnreplicatedStore store, NaiveStore model, KeySpan span)
    {
        var after = random.NextInt64(Math.Max(0, model.Revision - 15), model.Revision + 1);
        var request =
            new ReadChanges { AfterRevision = after, Spans = { span }, MaxBytes = random.Next(1, 200), WithPrevious = random.Next(2) == 0 };
        if (after + 1 < model.Compacted)
        {
            Assert.Equal(
                (model.Compacted, 0),
                store.Execute<Changes>(request) is var refused ? (refused.CompactRevision, refused.Events.Count) : default);
            return;
        }

        var delivered = new List<Protos.Event>();
        while (request.AfterRevision < model.Revision)
        {
            var page = store.Execute<Changes>(request);
            var isCut = page.Cut > 0;
            Assert.InRange(page.UpToRevision, request.AfterRevision + (isCut ? 0 : 1), model.Revision);
            Assert.All(page.Events, change =>
                Assert.InRange(change.Kv.ModRevision, request.AfterRevision + 1, page.UpToRevision + (isCut ? 1 : 0)));
            delivered.AddRange(page.Events);
            (request.AfterRevision, request.Skip) = (page.UpToRevision, page.Cut);
        }

        var expected = model.Changes.Where(change =>
            change.Kv.ModRevision > after
                && NaiveRules.IsIn(change.Kv.Key.ToStringUtf8(), span.Key.ToStringUtf8(), span.RangeEnd.ToStringUtf8()));
        Assert.Equal(
            expected.Select(
                change =>
                    AsDelivered(change, request.WithPrevious && change.Kv.ModRevision > model.Compacted
                        && change.CalculateSize() <= request.MaxBytes)), delivered);
    }

    private static Protos.Event AsDelivered(Protos.Event change, bool withPrevious)
    {
        var delivered = change.Clone();
        delivered.PrevKv = withPrevious ? delivered.PrevKv : null;
        return delivered;
    }
}
