using System.Collections.Immutable;
using Akka.Actor;
using Akka.TestKit;
using Xunit;

namespace Akka.Persistence.Log.Tests.Contracts;

/// <summary>The behaviour that persistent actors require of any journal.</summary>
public abstract class JournalContract : IDisposable
{
    private const string Id = "p";
    private const string Writer = "writer-1";

    private readonly TemporaryFolder _folder = new();
    private readonly string _config;
    private readonly Lacks _limitations;
    private Node? _node;

    /// <summary>Creates an empty folder and gets the configuration for it.</summary>
    protected JournalContract(Func<string, string> configure, Lacks limitations = Lacks.Nothing) =>
        (_config, _limitations) = (configure(_folder.Path), limitations);

    private Node Node => _node ??= new Node(_config);

    public void Dispose()
    {
        _node?.Dispose();
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }

    [Theory]
    [InlineData(1, long.MaxValue, long.MaxValue, 1, 5)]
    [InlineData(0, long.MaxValue, long.MaxValue, 1, 5)]
    [InlineData(3, long.MaxValue, long.MaxValue, 3, 5)]
    [InlineData(1, 3, long.MaxValue, 1, 3)]
    [InlineData(1, long.MaxValue, 3, 1, 3)]
    [InlineData(2, 4, long.MaxValue, 2, 4)]
    [InlineData(2, 5, 2, 2, 3)]
    [InlineData(2, 2, long.MaxValue, 2, 2)]
    [InlineData(2, 4, 0, 1, 0)]
    [InlineData(3, 2, long.MaxValue, 1, 0)]
    [InlineData(6, long.MaxValue, long.MaxValue, 1, 0)]
    public void Events_are_replayed_within_bounds(long from, long to, long max, int first, int last)
    {
        Write([1], [2], [3], [4, 5]);
        Assert.Equal((Range(first, last), from > 5 && Has(Lacks.HighestAfterLastEvent) ? 0 : 5), Replay(from, to, max));
    }

    [Fact]
    public void Unknown_persistence_id_has_no_events()
    {
        Write([1]);
        Assert.Equal(("", 0), Replay(id: "p%"));
        Assert.Equal(("", 0), Replay(id: "P"));
        Assert.Equal(("", 0), Replay(id: "p "));
        Delete(7, "nobody");
        Write([2]);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(long.MaxValue)]
    public void The_highest_number_survives_the_deletion_of_events(long upTo)
    {
        Write([1], [2], [3], [4], [5]);
        Delete(upTo);
        Assert.Equal((Range((int)Math.Min(upTo, 5) + 1, 5), 5), Replay());
        if (Has(Lacks.WritesAfterDeletion))
            return;
        Write([6], [7]);
        Assert.Equal((Range((int)Math.Min(upTo, 5) + 1, 7), 7), Replay());
        if (Has(Lacks.Durability))
            return;

        Delete(7);
        Restart();
        Assert.Equal(("", 7), Replay());
        Write([8]);
        Assert.Equal(("8", 8), Replay());
    }

    [Fact]
    public void Thousands_of_events_are_replayed_and_deleted()
    {
        Write([.. Enumerable.Range(1, 2500).Select(static number => new[] { number })]);
        Assert.Equal((Range(1, 2500), 2500), Replay());
        Delete(2400);
        Assert.Equal((Range(2401, 2500), 2500), Replay());
    }

    [Fact]
    public void Events_round_trip()
    {
        var probe = Node.CreateTestProbe();
        object[] events =
            ["text", new byte[] { 0, 1, 255 }, Array.Empty<byte>(), new ActorRefPayload("dear", probe.Ref), new string('x', 100_000)];
        Write(probe, Id, [.. events.Select((payload, i) => Atomic(Id, (i + 1, payload)))]);
        Expect(probe, [.. events.Select(static _ => typeof(WriteMessageSuccess))]);

        var replayed = Replayed(Id);
        Assert.Equal(events, replayed.Select(static read => read.Payload));
        Assert.All(
            replayed, static read => Assert.Equal((Id, ActorRefs.NoSender, false), (read.PersistenceId, read.Sender, read.IsDeleted)));
        if (!Has(Lacks.Writers))
            Assert.All(replayed, static read => Assert.Equal(Writer, read.WriterGuid));
    }

    [Fact]
    public void Unserializable_write_is_rejected_without_affecting_others()
    {
        if (Has(Lacks.Serialization))
            return;
        var probe = Node.CreateTestProbe();
        var bad = new ActorRefPayload(ActorRefPayload.Unwritable, probe.Ref);
        Write(probe, Id, [Atomic(Id, (1, "a")), Atomic(Id, (2, "b"), (3, bad)), Atomic(Id, (4, "d"))]);
        Expect(probe, typeof(WriteMessageSuccess), typeof(WriteMessageRejected), typeof(WriteMessageRejected), typeof(WriteMessageSuccess));
        Assert.Equal(("1 4", 4), Replay());

        Write(probe, Id, [Atomic(Id, (5, bad))]);
        Expect(probe, typeof(WriteMessageRejected));
        Assert.Equal(("1 4", 4), Replay());
    }

    [Fact]
    public void Deferred_messages_are_returned_in_order()
    {
        var probe = Node.CreateTestProbe();
        Node.Journal.Tell(new WriteMessages([new Loop("x"), Atomic(Id, (1, "a")), new Loop("y")], probe.Ref, 1));
        Expect(probe, typeof(LoopMessageSuccess), typeof(WriteMessageSuccess), typeof(LoopMessageSuccess));
        if (Has(Lacks.EmptyWrites))
            return;
        Node.Journal.Tell(new WriteMessages([new Loop("z")], probe.Ref, 1));
        Expect(probe, typeof(LoopMessageSuccess));
    }

    /// <summary>A restarted actor must not reuse a sequence number that a pending write is about to take.</summary>
    [Fact]
    public void A_recovery_waits_for_the_writes_before_it()
    {
        var probe = Node.CreateTestProbe();
        for (var i = 1; i <= 20; i++)
        {
            Write(probe, Id, [Atomic(Id, (i, "x"))]);
            Assert.Equal(i, Replay().Highest);
        }
    }

    [Fact]
    public void Concurrent_writers_each_get_their_replies_in_order()
    {
        var probes = Enumerable.Range(0, 30).Select(_ => Node.CreateTestProbe()).ToArray();
        for (var i = 0; i < probes.Length; i++)
            Write(probes[i], $"p{i}", [Atomic($"p{i}", (1, i), (2, i)), Atomic($"p{i}", (3, i))]);
        for (var i = 0; i < probes.Length; i++)
        {
            probes[i].ExpectMsg<WriteMessagesSuccessful>();
            for (var number = 1; number <= 3; number++)
            {
                var written = probes[i].ExpectMsg<WriteMessageSuccess>().Persistent;
                Assert.Equal(($"p{i}", number), (written.PersistenceId, written.SequenceNr));
            }

            Assert.Equal(("1 2 3", 3), Replay(id: $"p{i}"));
        }
    }

    private static string Range(int first, int last) => string.Join(' ', Enumerable.Range(first, Math.Max(0, last - first + 1)));

    private static AtomicWrite Atomic(string id, params (long Number, object Payload)[] events) =>
        new(events.Select(static IPersistentRepresentation (e) => new Persistent(e.Payload, e.Number))
            .Select(e => e.Update(e.SequenceNr, id, false, ActorRefs.NoSender, Writer)).ToImmutableList());

    private static void Expect(TestProbe probe, params Type[] answers)
    {
        probe.ExpectMsg<WriteMessagesSuccessful>();
        Assert.Equal(answers, answers.Select(_ => probe.ReceiveOne(TimeSpan.FromSeconds(20)).GetType()));
    }

    private bool Has(Lacks limitation) => _limitations.HasFlag(limitation);

    private void Restart()
    {
        _node!.Dispose();
        _node = null;
    }

    private void Write(params int[][] writes)
    {
        var probe = Node.CreateTestProbe();
        Write(probe, Id,
            [.. writes.Select(
                static numbers => Atomic(Id, [.. numbers.Select(static number => ((long)number, (object)$"event {number}"))]))]);
        Expect(probe, [.. writes.SelectMany(static numbers => numbers).Select(static _ => typeof(WriteMessageSuccess))]);
    }

    private void Write(TestProbe probe, string id, AtomicWrite[] writes)
    {
        Assert.All(writes, write => Assert.Equal(id, write.PersistenceId));
        Node.Journal.Tell(new WriteMessages(writes, probe.Ref, 1));
    }

    private void Delete(long upTo, string id = Id)
    {
        var probe = Node.CreateTestProbe();
        Node.Journal.Tell(new DeleteMessagesTo(id, upTo, probe.Ref));
        Assert.Equal(upTo, probe.ExpectMsg<DeleteMessagesSuccess>().ToSequenceNr);
    }

    private (string Numbers, long Highest) Replay(long from = 1, long to = long.MaxValue, long max = long.MaxValue, string id = Id)
    {
        var highest = 0L;
        var numbers = string.Join(' ', Replayed(id, from, to, max, found => highest = found).Select(static read => read.SequenceNr));
        return (numbers, highest);
    }

    private List<IPersistentRepresentation> Replayed(
        string id, long from = 1, long to = long.MaxValue, long max = long.MaxValue, Action<long>? highest = null)
    {
        var probe = Node.CreateTestProbe();
        Node.Journal.Tell(new ReplayMessages(from, to, max, id, probe.Ref));
        var read = new List<IPersistentRepresentation>();
        while (true)
        {
            switch (probe.ReceiveOne(TimeSpan.FromSeconds(20)))
            {
                case ReplayedMessage replayed:
                    read.Add(replayed.Persistent);
                    break;
                case RecoverySuccess success:
                    highest?.Invoke(success.HighestSequenceNr);
                    return read;
                case var other:
                    throw new InvalidOperationException($"The journal answers with {other}.");
            }
        }
    }

    /// <summary>A message that an actor defers until all its earlier events are written.</summary>
    private sealed record Loop(object Payload) : IPersistentEnvelope
    {
        public IActorRef Sender => ActorRefs.NoSender!;

        public int Size => 1;
    }
}
