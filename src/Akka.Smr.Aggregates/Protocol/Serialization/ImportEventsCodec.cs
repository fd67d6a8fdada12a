using Akka.Smr.Extensibility;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Protocol.Serialization;

/// <summary>Encodes <see cref="ImportEvents"/> as protocol buffers. See <c>ImportEvents</c> in <c>aggregates.proto</c>.</summary>
internal static class ImportEventsCodec
{
    private const int ExpectedBytes = 4096;

    public static byte[] Write(ImportEvents import, Akka.Serialization.Serialization serialization)
    {
        var writer = new ProtoWriter(ExpectedBytes);
        writer.Int64(1, import.After);
        foreach (var imported in import.Events)
        {
            var isGroup = imported.Event is EventGroup;
            var payloads = imported.Parts.Select(part => EntityMessages.EncodeImported(serialization, part)).ToList();
            var start = writer.Begin(2, payloads.Sum(static payload => payload.Length) + 16);
            foreach (var payload in payloads)
                writer.Bytes(isGroup ? 3 : 1, payload);
            writer.Fixed64(2, imported.UtcTicks);
            writer.Bool(4, isGroup);
            writer.End(start);
        }

        if (import.Snapshot is { } snapshot)
            writer.Bytes(3, EntityMessages.EncodeImported(serialization, snapshot));
        writer.Bool(4, import.IsComplete);
        writer.Bool(5, !import.StartsScheduledWork);
        writer.Int64(532, import.SnapshotId);
        writer.Bool(533, import.RefusesTimers);
        return writer.ToArray();
    }

    public static ImportEvents Read(byte[] bytes, Akka.Serialization.Serialization serialization)
    {
        var import = new ImportEvents(0, []) { StartsScheduledWork = true };
        var events = new List<ImportedEvent>();
        var reader = new ProtoReader(bytes);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    import = import with { After = reader.Count() };
                    break;
                case 2:
                    events.Add(ReadEvent(reader.Message(), serialization));
                    break;
                case 3:
                    import = import with { Snapshot = UserPayload.Decode(serialization, reader.Bytes()) };
                    break;
                case 4:
                    import = import with { IsComplete = reader.Bool() };
                    break;
                case 5:
                    import = import with { StartsScheduledWork = !reader.Bool() };
                    break;
                case 532:
                    import = import with { SnapshotId = reader.Count() };
                    break;
                case 533:
                    import = import with { RefusesTimers = reader.Bool() };
                    break;
            }
        }

        return import with { Events = events };
    }

    public static byte[] Write(ImportPart part)
    {
        var writer = new ProtoWriter(ExpectedBytes + part.Bytes.Length);
        writer.Fixed64(1, part.Hash);
        writer.Int64(2, part.Length);
        writer.Int64(3, part.Offset);
        writer.Bytes(4, part.Bytes.Span);
        return writer.ToArray();
    }

    public static ImportPart ReadPart(byte[] bytes)
    {
        var part = new ImportPart(0, 0, 0, default);
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            part = reader.Field switch
            {
                1 => part with { Hash = reader.Fixed64() },
                2 => part with { Length = reader.Small(ImportPart.MaxLength) },
                3 => part with { Offset = reader.Small(ImportPart.MaxLength) },
                4 => part with { Bytes = reader.Bytes() },
                _ => part,
            };
        }

        return part.Bytes.Length <= part.Length - part.Offset ? part : throw ProtoReader.Malformed("a part lies outside its import");
    }

    private static ImportedEvent ReadEvent(ProtoReader reader, Akka.Serialization.Serialization serialization)
    {
        object? @event = null;
        var utcTicks = 0UL;
        var parts = new List<object>();
        while (reader.Next())
        {
            if (reader.Field == 1)
                @event = UserPayload.Decode(serialization, reader.Bytes());
            else if (reader.Field == 2)
                utcTicks = reader.Fixed64();
            else if (reader.Field == 3)
                parts.Add(UserPayload.Decode(serialization, reader.Bytes()) ?? throw ProtoReader.Malformed("an imported event is null"));
            else if (reader.Field == 4 && reader.Bool())
                @event = new EventGroup(parts);
        }

        return @event is not null && utcTicks <= (ulong)DateTime.MaxValue.Ticks
            ? new ImportedEvent(@event, (long)utcTicks)
            : throw ProtoReader.Malformed("an imported event is missing or invalid");
    }
}
