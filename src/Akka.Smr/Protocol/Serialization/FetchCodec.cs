using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes the messages with which a standby replica copies a log.</summary>
internal static class FetchCodec
{
    private const int OverheadBytes = 128;

    public static byte[] Write(FetchEntries request)
    {
        var writer = new ProtoWriter(OverheadBytes);
        writer.Int64(1, request.Id);
        writer.Identity(2, request.From);
        writer.Bool(3, request.IsSibling);
        writer.Group(4, request.Group);
        writer.Position(5, request.After);
        writer.Int64(6, request.MaxBytes);
        if (request.MinSnapshot is { } index)
            writer.Present(7, (ulong)index);
        if (request.Staging is { } staging)
            writer.Transfer(8, staging);
        writer.Fixed64(9, (ulong)request.AfterTime);
        if (request.Cut.Id != default)
            writer.Position(180, request.Cut.Id);
        writer.Fixed64(181, request.Cut.TermHash);
        if (request.Holds != default)
            writer.Group(1150, request.Holds);
        return writer.ToArray();
    }

    public static FetchEntries ReadRequest(ReadOnlyMemory<byte> bytes)
    {
        var request = new FetchEntries(0, default, false);
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            request = reader.Field switch
            {
                1 => request with { Id = reader.Count() },
                2 => request with { From = reader.Identity() },
                3 => request with { IsSibling = reader.Bool() },
                4 => request with { Group = reader.Group() },
                5 => request with { After = reader.Position() },
                6 => request with { MaxBytes = reader.Small(int.MaxValue) },
                7 => request with { MinSnapshot = reader.Count() },
                8 => request with { Staging = reader.Transfer() },
                9 => request with { AfterTime = (long)reader.Fixed64() },
                180 => request with { Cut = request.Cut with { Id = reader.Position() } },
                181 => request with { Cut = request.Cut with { TermHash = reader.Fixed64() } },
                1150 => request with { Holds = reader.Group() },
                _ => request,
            };
        }

        return request;
    }

    public static byte[] Write(FetchedEntries answer)
    {
        var writer = new ProtoWriter(OverheadBytes + CoreFields.SizeOf(answer.Entries.Span));
        writer.Int64(1, answer.Id);
        writer.Int64(2, (long)answer.Kind);
        writer.Group(3, answer.Group);
        writer.Int64(4, answer.PrimaryIndex);
        if (answer.ObservedAfter is { } after)
            writer.Present(5, (ulong)after.Ticks);
        writer.Bool(6, answer.IsConnected);
        writer.Position(7, answer.Previous);
        writer.Entries(8, answer.Entries.Span);
        writer.Bool(9, answer.HasMore);
        if (answer.Offer is var (snapshot, from))
        {
            writer.Snapshot(10, snapshot);
            writer.Identity(11, from);
        }

        if (answer.Committed.Id != default)
            writer.Position(15, answer.Committed.Id);
        writer.Fixed64(16, answer.Committed.TermHash);
        writer.Int64(180, answer.Term.Value);
        writer.Bytes(1150, answer.Ancestry?.Encode());
        return writer.ToArray();
    }

    public static FetchedEntries ReadAnswer(ReadOnlyMemory<byte> bytes)
    {
        var (answer, snapshot, from) = (new FetchedEntries(0, default, default), default(SnapshotMeta), default(Identity));
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            if (reader.Field == 10)
                snapshot = reader.Snapshot();
            else if (reader.Field == 11)
                from = reader.Identity();
            else
                answer = With(answer, ref reader);
        }

        return snapshot is null ? answer : answer with { Offer = (snapshot, from) };
    }

    private static FetchedEntries With(FetchedEntries answer, ref ProtoReader reader) => reader.Field switch
    {
        1 => answer with { Id = reader.Count() },
        2 => answer with { Kind = (FetchAnswer)reader.Small((int)FetchAnswer.Contradicted) },
        3 => answer with { Group = reader.Group() },
        4 => answer with { PrimaryIndex = reader.Count() },
        5 => answer with { ObservedAfter = new TimeSpan(Math.Clamp(reader.Int64(), long.MinValue / 4, long.MaxValue / 4)) },
        6 => answer with { IsConnected = reader.Bool() },
        7 => answer with { Previous = reader.Position() },
        8 => answer with { Entries = reader.Entries() },
        9 => answer with { HasMore = reader.Bool() },
        15 => answer with { Committed = answer.Committed with { Id = reader.Position() } },
        16 => answer with { Committed = answer.Committed with { TermHash = reader.Fixed64() } },
        180 => answer with { Term = new Term(reader.Count()) },
        1150 => answer with { Ancestry = AncestryCodec.Read(reader.Bytes()) },
        _ => answer,
    };
}
