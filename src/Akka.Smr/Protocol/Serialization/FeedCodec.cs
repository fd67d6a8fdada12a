using System.Collections.Immutable;
using System.Numerics;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Google.Protobuf;
using static Akka.Smr.Protocol.Serialization.ProtoMessages;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes a group's feed state and the messages exchanged with readers.</summary>
internal static class FeedCodec
{
    public static byte[] Write(FeedState state)
    {
        var open = state.Open;
        var message = new Proto.Feed
        {
            Open = ToProto(new FeedChunk(open.Number, open.First, open.Count, open.EndedAtTicks, open.Length, 0)),
            Events = UnsafeByteOperations.UnsafeWrap(open.Events),
            OpenIgnoresOrder = open.IgnoresOrder,
        };
        foreach (var chunk in state.Closed)
            message.Closed.Add(ToProto(chunk));
        foreach (var (name, passed) in state.Subscriptions)
            message.Subscriptions.Add(new Proto.Subscription { Name = name, Passed = passed });
        foreach (var gap in state.Gaps)
            message.Gaps.Add(new Proto.FeedGap { After = gap.After, UpTo = gap.UpTo });
        return message.ToByteArray();
    }

    /// <summary>
    /// Throws <see cref="InvalidDataException"/> for an inconsistent feed, and
    /// <see cref="System.Runtime.Serialization.SerializationException"/> for malformed bytes.
    /// </summary>
    public static FeedState ReadState(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.Feed.Parser.Read(bytes);
        var closed = message.Closed.Select(ToCore).ToImmutableList();
        var open = ToCore(message.Open ?? new Proto.FeedChunk());
        var events = message.Events.Memory;
        var gaps = FeedState.Empty with { Gaps = [.. message.Gaps.Select(static gap => new RestoreIndexGap(gap.After, gap.UpTo))] };
        var next = closed.IsEmpty ? open : closed[0];
        foreach (var chunk in closed.Add(open))
        {
            if (chunk.Number < 1 || chunk.Number != next.Number || chunk.First != next.First || chunk.Count < 0)
                throw new InvalidDataException("The feed has a gap.");
            next = new FeedChunk(chunk.Number + 1, gaps.NextAfter(chunk.Last), 0, 0, 0, 0);
        }

        if (EventBytes.Count(events) != open.Count)
            throw new InvalidDataException("The number of events in the feed's open chunk does not match its metadata.");
        if (message.Subscriptions.DistinctBy(static subscription => subscription.Name).Count() != message.Subscriptions.Count)
            throw new InvalidDataException("The feed lists a subscription twice.");
        return gaps with
        {
            Closed = closed,
            ClosedBytes = closed.Sum(static chunk => (long)chunk.Length),
            Open = new OpenChunk(open.Number, open.First, open.Count, open.EndedAtTicks, events)
            {
                IgnoresOrder = message.OpenIgnoresOrder,
            },
            Subscriptions = FeedState.Empty.Subscriptions.AddRange(
                message.Subscriptions.Select(static subscription => KeyValuePair.Create(subscription.Name, subscription.Passed))),
        };
    }

    public static byte[] Write(ReadEvents request) => new Proto.ReadEvents
    {
        Id = request.Id,
        After = request.After,
        WaitTicks = request.Wait.Ticks,
        ChecksPosition = request.ChecksPosition,
        IsOutsideRegions = request.IsOutsideRegions,
        IgnoresHold = request.IgnoresHold,
        Subscription = request.Subscription,
        ChainField = (uint)(request.Chain?.Field ?? 0),
        ChainEvents = (uint)(request.Chain?.MaxEvents ?? 0),
    }.ToByteArray();

    public static ReadEvents ReadRequest(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.ReadEvents.Parser.Read(bytes);
        return new ReadEvents(message.Id, message.After, new TimeSpan(Count(message.WaitTicks)))
        {
            ChecksPosition = message.ChecksPosition,
            IsOutsideRegions = message.IsOutsideRegions,
            IgnoresHold = message.IgnoresHold,
            Chain = message.ChainField == 0
                ? null
                : new EventChain(Small(message.ChainField, int.MaxValue), Small(message.ChainEvents, int.MaxValue)),
            Subscription = message.Subscription,
        };
    }

    public static byte[] Write(EventsPage page) => new Proto.EventsPage
    {
        Id = page.Id,
        Kind = (byte)page.Kind,
        First = page.First,
        Events = UnsafeByteOperations.UnsafeWrap(page.Events),
        StartsAfterGap = page.StartsAfterGap,
        RootId = page.RootId,
    }.ToByteArray();

    public static EventsPage ReadPage(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.EventsPage.Parser.Read(bytes);
        var kind = (EventsAnswer)Small(message.Kind, (int)EventsAnswer.NotRestored);
        return new EventsPage(message.Id, kind, Count(message.First), message.Events.Memory)
        {
            StartsAfterGap = message.StartsAfterGap,
            RootId = message.RootId,
        };
    }

    public static byte[] Write(AwaitIndex request) =>
        new Proto.AwaitIndex { Id = request.Id, After = request.After, WaitTicks = request.Wait.Ticks }.ToByteArray();

    public static AwaitIndex ReadAwaitIndex(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.AwaitIndex.Parser.Read(bytes);
        return new AwaitIndex(message.Id, Count(message.After), new TimeSpan(Count(message.WaitTicks)));
    }

    public static byte[] Write(IndexKnown answer) => new Proto.IndexKnown { Id = answer.Id, Index = answer.Index }.ToByteArray();

    public static IndexKnown ReadIndexKnown(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.IndexKnown.Parser.Read(bytes);
        return new IndexKnown(message.Id, Count(message.Index));
    }

    private static Proto.FeedChunk ToProto(in FeedChunk chunk) => new()
    {
        Number = chunk.Number,
        First = chunk.First,
        Count = (uint)chunk.Count,
        EndedAtTicks = chunk.EndedAtTicks,
        Length = (uint)chunk.Length,
        Digest = chunk.Digest,
        Erased = chunk.Erased.IsZero ? ByteString.Empty : UnsafeByteOperations.UnsafeWrap(chunk.Erased.ToByteArray(isUnsigned: true)),
    };

    private static FeedChunk ToCore(Proto.FeedChunk chunk) => new(
        chunk.Number, chunk.First, Small(chunk.Count, int.MaxValue), chunk.EndedAtTicks, Small(chunk.Length, OpenChunk.MaxBytes),
        chunk.Digest)
    {
        Erased = new BigInteger(chunk.Erased.Span, isUnsigned: true),
    };
}
