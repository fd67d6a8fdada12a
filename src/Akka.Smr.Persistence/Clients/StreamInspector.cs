using System.Text.Json;
using System.Text.Unicode;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Serialization;
using Akka.Smr.Values.Json;

namespace Akka.Smr.Persistence.Clients;

/// <summary>Describes the stored events and snapshots of a persistence id for an operator, also at a standby or during an import.</summary>
internal sealed class StreamInspector(JournalClient client, string id, CancellationToken cancellation)
{
    private const int SnapshotsPerPage = 16;

    /// <summary>Returns a page of events, from a sequence number on.</summary>
    public async Task<StreamPage> Events(long from)
    {
        var (stream, index) = await Stream().ConfigureAwait(false);
        var range = new EventReader(client, whileClosed: true).Range(Listing.Stream, id, from - 1, stream.Highest);
        var (page, _) = await client.Query<Page>(range, index, cancellation).ConfigureAwait(false);
        var items = page.Rows.Select(static bytes => EventRow.Parser.ParseFrom(bytes)).Zip(page.Offsets, (row, offset) =>
            Describe("event", row.SequenceNr, row.Timestamp, row.Payload) with { Offset = offset, Tags = row.Tags, Writer = row.Writer });
        return new StreamPage(stream.Highest, page.DeletedTo, [.. items], page.AtEnd ? null : page.Position + 1);
    }

    /// <summary>Returns a page of snapshots, from a sequence number on.</summary>
    public async Task<StreamPage> Snapshots(long from)
    {
        var (stream, index) = await Stream().ConfigureAwait(false);
        var after = new NumberKey { PersistenceId = id, SequenceNr = from - 1 };
        var list = new ListKeys { OfSnapshots = true, After = after, MaxRows = SnapshotsPerPage, MaxBytes = client.PageBytes };
        (var keys, index) = await client.Query<Keys>(list, index, cancellation).ConfigureAwait(false);
        var items = new List<StreamItem>();
        foreach (var key in keys.Items.Where(key => key.PersistenceId == id))
        {
            var find = new FindSnapshot { Range = SnapshotClient.RangeOf(id, key.SequenceNr), WhileClosed = true };
            if ((await client.Query<object?>(find, index, cancellation).ConfigureAwait(false)).Value is FoundSnapshot found)
                items.Add(Describe("snapshot", found.SequenceNr, found.Row.Timestamp, found.Row.Payload));
        }

        return new StreamPage(
            stream.Highest, stream.DeletedTo, items, keys.Items is [.., var last] && last.PersistenceId == id ? last.SequenceNr + 1 : null);
    }

    private Task<Answer<StreamRow>> Stream() =>
        client.QueryLatest<StreamRow>(new GetStream { PersistenceId = id, WhileClosed = true }, 0, cancellation);

    private StreamItem Describe(string kind, long number, long ticks, Payload payload)
    {
        // An import keeps whatever its source has stored as the timestamp.
        DateTimeOffset? at = ticks > DateTime.UnixEpoch.Ticks && ticks <= DateTime.MaxValue.Ticks ? new(ticks, TimeSpan.Zero) : null;
        var item = new StreamItem(kind, number, at, payload.Serializer, payload.Manifest, payload.Blob?.Length ?? payload.Data.Length);
        if (payload.Blob is not null)
            return item;
        try
        {
            var value = Payloads.Read(client.System, payload);
            return item with { Type = value.GetType().ToString(), Value = JsonElement.Parse(DisplayJson.Of(value)) };
        }
        catch (Exception unreadable) when (unreadable is not OutOfMemoryException)
        {
            // A node that only hosts the journal has neither the application's types nor its serializers.
            var data = payload.Data;
            return Utf8.IsValid(data.Span) ? item with { Text = data.ToStringUtf8() } : item with { Base64 = data.ToBase64() };
        }
    }
}

/// <summary>Events or snapshots of one persistence id. <c>Next</c> is the start of the next page, or null after the last.</summary>
internal sealed record StreamPage(long Highest, long DeletedTo, IReadOnlyList<StreamItem> Items, long? Next);

/// <summary>An event or snapshot. Unless its payload is too large for a row, it has a value, a text or Base64.</summary>
internal sealed record StreamItem(string Kind, long Sequence, DateTimeOffset? At, int Serializer, string Manifest, int Bytes)
{
    public long? Offset { get; init; }

    public IReadOnlyList<string>? Tags { get; init; }

    public string? Writer { get; init; }

    public string? Type { get; init; }

    public JsonElement? Value { get; init; }

    public string? Text { get; init; }

    public string? Base64 { get; init; }
}
