using System.Buffers;
using System.Runtime.Serialization;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Tests.Parsers;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.StateMachines.Snapshots;
using Akka.Smr.Tests.Serialization;
using CsCheck;
using Xunit;
using static Akka.Smr.TestSupport.Parsers.ParserCheck;

namespace Akka.Smr.Tests.Parsers;

/// <summary>Property tests of the parts of a snapshot: frames, header, recorded outcomes, scheduled work and events.</summary>
[Trait("Category", "Slow")]
public sealed class SnapshotParserTests
{
    private static readonly Gen<SnapshotHeader> Headers = Gen.Select(
        CoreValues.EntryIds, Gen.Long.Array[2], Bytes, Gen.Bool, Gen.Int[1, 3], Gen.Long[0, 1].Array[2],
        static (at, times, chain, hasAgenda, version, lost) => new SnapshotHeader(new Position(at, times[0], times[1]), chain)
        {
            HasScheduledWork = hasAgenda,
            MachineVersion = version,
            KeysIndexed = lost[0],
            IsOfKeyFile = lost[1] == 1,
            Forks = Enumerable.Range(1, version - 1).Aggregate(
                ForkHistory.OfGap(new RestoreIndexGap(lost[0], lost[1]) { AfterTerm = lost[0] % 3 }),
                (forks, epoch) => forks.Add(
                    new Fork(new(Guid.AllBitsSet, epoch), new RestoreIndexGap(times[0], times[1])) { IsAfterIdleGroup = hasAgenda }, [])),
        });

    private static readonly Gen<Outcome> Outcomes =
        Gen.Select(Gen.Enum<ReplyKind>(), CoreValues.EntryIds, Bytes, OutcomeOf);

    private static readonly Gen<(bool IsResting, PendingTimer[] Timers, PendingEffect[] Calls)> ScheduledWorkStates =
        from isResting in Gen.Bool
        from timers in Gen.Select(Text, Gen.Long, Natural, Natural, Bytes).Array[0, 3]
        from calls in Gen.Select(Natural, Bytes).Array[0, 3]
        select (
            isResting,
            timers.Select(static (t, i) =>
                new PendingTimer(t.Item1 + i, t.Item2, t.Item3, new WorkId(t.Item4, i), t.Item5)).Order().ToArray(),
            calls.Select(static (c, i) => new PendingEffect(new WorkId(c.Item1, i), c.Item2)).OrderBy(static call => call.Id).ToArray());

    private static readonly Gen<(byte[] Payload, long Time)[]> Events = Gen.Select(Bytes, Gen.Long).Array[0, 4];

    private static readonly Gen<FeedState> Feeds = Gen.Select(
        Events, Gen.Int[0, 3], Gen.Select(Gen.OneOf("a", "b", "c", "é"), Natural).Array[0, 3],
        static (events, closed, subscriptions) => FeedState.Empty with
        {
            Closed = [.. Enumerable.Range(1, closed).Select(static number => new FeedChunk(number, number, 1, number, 20, 7))],
            ClosedBytes = 20 * closed,
            Open = new OpenChunk(closed + 1, closed + 1, events.Length, 5, Write(events)),
            Subscriptions = FeedState.Empty.Subscriptions.SetItems(subscriptions.Select(static s => KeyValuePair.Create(s.Item1, s.Item2))),
        });

    [Fact]
    public void Frames_round_trip_across_any_piece_size() => ForAll(
        Gen.Select(Bytes.Array[0, 5], Gen.Int[1, 40]), static input =>
            Assert.Equal(input.Item1, ReadFrames(Frame(input.Item1), input.Item2)));

    [Fact]
    public void Corrupt_frames_are_read_or_refused() =>
        ToleratesDamage<InvalidDataException>(Bytes.Array[0, 5].Select(Frame), static bytes => ReadFrames(bytes, pieceBytes: 7));

    [Fact]
    public void Header_round_trips() =>
        ForAll(Headers, static header => Structure.AssertEqual(header, SnapshotHeader.Decode(header.Encode())));

    [Fact]
    public void Corrupt_header_is_read_or_refused() =>
        ToleratesDamage<InvalidDataException>(Headers.Select(static header => header.Encode()), static bytes =>
            SnapshotHeader.Decode(bytes));

    [Fact]
    public void Recorded_outcome_round_trips() =>
        ForAll(Outcomes, static outcome => Structure.AssertEqual(outcome, RecordedOutcome.Decode(RecordedOutcome.Encode(outcome))));

    [Fact]
    public void Corrupt_recorded_outcome_is_read_or_refused() => ToleratesDamage<InvalidDataException>(
        Outcomes.Select(static outcome => RecordedOutcome.Encode(outcome)), static bytes => RecordedOutcome.Decode(bytes));

    [Fact]
    public void Scheduled_work_round_trips() =>
        ForAll(ScheduledWorkStates, static work => Structure.AssertEqual(work, ReadScheduledWork(Write(work))));

    [Fact]
    public void Corrupt_scheduled_work_is_read_or_refused() =>
        ToleratesDamage<InvalidDataException>(
            ScheduledWorkStates.Select(static work => Write(work)), static bytes => ReadScheduledWork(bytes));

    [Fact]
    public void Events_round_trip() => ForAll(Events, static events =>
    {
        ReadOnlyMemory<byte> rest = Write(events);
        var read = new List<(byte[], long)>();
        while (EventBytes.TryRead(ref rest, out var time, out var payload))
            read.Add((payload.ToArray(), time));
        Structure.AssertEqual(events, read);
    });

    [Fact]
    public void Corrupt_events_are_read_or_refused() => ToleratesDamage<InvalidDataException>(
        Events.Select(static events => Write(events)), static bytes => EventBytes.Count(EventBytes.Slice(bytes, 1, 40)));

    [Fact]
    public void Feed_round_trips() => ForAll(Feeds, static feed =>
    {
        var read = ReadFeed(Write(feed))!;
        Assert.Equal(feed.Closed, read.Closed);
        Assert.Equal(feed.Subscriptions, read.Subscriptions);
        Assert.Equal((feed.ClosedBytes, feed.Open.Number, feed.Last), (read.ClosedBytes, read.Open.Number, read.Last));
        Assert.Equal(feed.Open.Events.ToArray(), read.Open.Events.ToArray());
    });

    [Fact]
    public void Corrupt_feed_is_read_or_refused() => ToleratesDamage(
        Feeds.Select(static feed => Write(feed)), static bytes => ReadFeed(bytes),
        static failure => failure is InvalidDataException or SerializationException, weight: 10);

    private static byte[] Frame(byte[][] frames) =>
        [.. frames.SelectMany(static frame => BitConverter.GetBytes(frame.Length).Concat(frame)),
            .. BitConverter.GetBytes(FrameReader.EndMark)];

    private static byte[][] ReadFrames(byte[] bytes, int pieceBytes)
    {
        var (reader, frames) = (new FrameReader(int.MaxValue), new List<byte[]>());
        foreach (var piece in bytes.Chunk(pieceBytes))
        {
            for (ReadOnlyMemory<byte> rest = piece; reader.TryRead(ref rest, out var frame);)
                frames.Add(frame.ToArray());
        }

        return reader.IsEnded ? [.. frames] : throw new InvalidDataException("The end mark is missing.");
    }

    private static byte[] Write((bool IsResting, PendingTimer[] Timers, PendingEffect[] Calls) work)
    {
        var (queue, bytes) = (new TimerQueue(), new ArrayBufferWriter<byte>());
        foreach (var timer in work.Timers)
            queue.Put(timer);
        ScheduledWorkCodec.Write(work.IsResting, queue, work.Calls, bytes);
        return bytes.WrittenSpan.ToArray();
    }

    private static (bool, PendingTimer[], PendingEffect[]) ReadScheduledWork(byte[] bytes)
    {
        var (queue, calls) = (new TimerQueue(), new EffectTable());
        return (ScheduledWorkCodec.Read(bytes, queue, calls), [.. queue.ByDue], [.. calls.Values]);
    }

    private static byte[] Write((byte[] Payload, long Time)[] events) => [.. events.SelectMany(static one =>
    {
        var bytes = new byte[EventBytes.SizeOf(one.Payload.Length)];
        EventBytes.Write(bytes, one.Payload, one.Time);
        return bytes;
    })];

    private static byte[] Write(FeedState feed)
    {
        var bytes = new ArrayBufferWriter<byte>();
        ScheduledWorkCodec.WriteFeed(bytes, feed);
        return bytes.WrittenSpan.ToArray();
    }

    private static FeedState? ReadFeed(ReadOnlyMemory<byte> bytes) => ScheduledWorkCodec.ReadFeed(ref bytes);

    // The payload of a failure is a text, and its cause may have any bytes.
    private static Outcome OutcomeOf(ReplyKind kind, EntryId at, byte[] payload) => kind != ReplyKind.Failed
        ? new Outcome(kind, at, payload)
        : CommandRunner.TextOutcome(kind, at, Convert.ToHexString(payload)) with { Cause = payload.Length % 2 == 0 ? null : payload };
}
