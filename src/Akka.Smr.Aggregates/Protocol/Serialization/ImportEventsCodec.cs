using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;

namespace Akka.Smr.Aggregates.Protocol.Serialization;

/// <summary>
/// Encodes <see cref="ImportEvents"/> as protocol buffers:
/// <code>
/// message ImportEvents {
///   uint64 after = 1;
///   repeated ImportedEvent events = 2;
///   bytes snapshot = 3;         // a UserPayload
///   bool is_complete = 4;
///   bool starts_no_scheduled_work = 5;
/// }
/// message ImportedEvent {
///   bytes event = 1;
///   fixed64 utc_ticks = 2;
///   repeated bytes parts = 3;   // in place of event, if is_group; only in an AdaptedImport
///   bool is_group = 4;
/// }
/// </code>
/// </summary>
internal static class ImportEventsCodec
{
    private const int ExpectedBytes = 4096;

    public static byte[] Write(ImportEvents history, Akka.Serialization.Serialization serialization)
    {
        var writer = new ProtoWriter(ExpectedBytes);
        writer.Int64(1, history.After);
        foreach (var past in history.Events)
        {
            var isGroup = past.Event is EventGroup;
            var payloads = past.Parts.Select(part => Encode(part, serialization)).ToList();
            var start = writer.Begin(2, payloads.Sum(static payload => payload.Length) + 16);
            foreach (var payload in payloads)
                writer.Bytes(isGroup ? 3 : 1, payload);
            writer.Fixed64(2, past.UtcTicks);
            writer.Bool(4, isGroup);
            writer.End(start);
        }

        if (history.Snapshot is { } snapshot)
            writer.Bytes(3, Encode(snapshot, serialization));
        writer.Bool(4, history.IsWhole);
        writer.Bool(5, !history.StartsPlans);
        return writer.ToArray();
    }

    public static ImportEvents Read(byte[] bytes, Akka.Serialization.Serialization serialization)
    {
        var history = new ImportEvents(0, []) { StartsPlans = true };
        var events = new List<PastEvent>();
        var reader = new ProtoReader(bytes);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    history = history with { After = reader.Count() };
                    break;
                case 2:
                    events.Add(ReadEvent(reader.Message(), serialization));
                    break;
                case 3:
                    history = history with { Snapshot = UserPayload.Decode(serialization, reader.Bytes()) };
                    break;
                case 4:
                    history = history with { IsWhole = reader.Bool() };
                    break;
                case 5:
                    history = history with { StartsPlans = !reader.Bool() };
                    break;
            }
        }

        return history with { Events = events };
    }

    private static PastEvent ReadEvent(ProtoReader reader, Akka.Serialization.Serialization serialization)
    {
        object? happened = null;
        var utcTicks = 0UL;
        var parts = new List<object>();
        while (reader.Next())
        {
            if (reader.Field == 1)
                happened = UserPayload.Decode(serialization, reader.Bytes());
            else if (reader.Field == 2)
                utcTicks = reader.Fixed64();
            else if (reader.Field == 3)
                parts.Add(UserPayload.Decode(serialization, reader.Bytes()) ?? throw ProtoReader.Malformed("an imported event is null"));
            else if (reader.Field == 4 && reader.Bool())
                happened = new EventGroup(parts);
        }

        return happened is not null && utcTicks <= (ulong)DateTime.MaxValue.Ticks ? new PastEvent(happened, (long)utcTicks) : throw ProtoReader.Malformed("an imported event is missing or invalid");
    }

    private static byte[] Encode(object part, Akka.Serialization.Serialization serialization) =>
        UserPayload.Encode(serialization, part, PayloadUse.Request, PayloadFormatVersion.Second);
}
