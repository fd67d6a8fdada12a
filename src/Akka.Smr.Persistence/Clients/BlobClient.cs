using Akka.Smr.Persistence.Model;
using Akka.Smr.Persistence.Protos;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Clients;

/// <summary>Stores and loads bytes that do not fit in one message, in parts.</summary>
internal sealed class BlobClient(JournalClient client)
{
    /// <summary>The number of parts of one blob that are in flight. Other writes are queued after at most this many.</summary>
    private const int Window = 8;

    /// <summary>Stages the bytes. They expire unless a command claims the returned blob.</summary>
    public Task<Blob> Stage(ByteString bytes) => StageParts(
    [
        .. from number in Enumerable.Range(0, (bytes.Length + Limits.RowBytes - 1) / Limits.RowBytes)
           let start = number * Limits.RowBytes
           select UnsafeByteOperations.UnsafeWrap(bytes.Memory.Slice(start, Math.Min(Limits.RowBytes, bytes.Length - start))),
    ]);

    /// <summary>Like <see cref="Stage"/>, for parts of at most <see cref="Limits.RowBytes"/> each.</summary>
    public async Task<Blob> StageParts(List<ByteString> parts)
    {
        var blob = new Blob
        {
            Id = ByteString.CopyFrom(Guid.NewGuid().ToByteArray()),
            Length = parts.Sum(static part => part.Length),
            Parts = parts.Count,
        };
        foreach (var numbers in Enumerable.Range(0, blob.Parts).Chunk(Window))
            await Task.WhenAll(numbers.Select(Send)).ConfigureAwait(false);
        return blob;

        Task Send(int number) => client.Execute(new StagePart { Blob = blob.Id, Number = number, Data = parts[number] });
    }

    /// <summary>Moves a payload's bytes to a staged blob if they might not fit in a row with its metadata.</summary>
    public async ValueTask StageIfLarge(IMessage row, Payload payload)
    {
        // The state machine adds the persistence id, the writer and the timestamp.
        if (row.CalculateSize() > Limits.RowBytes - (3 * Limits.NameBytes))
            (payload.Blob, payload.Data) = (await Stage(payload.Data).ConfigureAwait(false), ByteString.Empty);
    }

    /// <summary>Replaces a payload's blob with its bytes. Returns false if the blob has been deleted since the row was read.</summary>
    /// <param name="payload">The payload of a row. One without a blob is left as it is.</param>
    /// <param name="atLeast">The log index at which the row was read.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async ValueTask<bool> TryLoad(Payload payload, long atLeast, CancellationToken cancellationToken)
    {
        if (payload.Blob is not { } blob)
            return true;
        var bytes = new byte[blob.Length];
        var length = 0;
        foreach (var numbers in Enumerable.Range(0, blob.Parts).Chunk(Window))
        {
            var reads = numbers.Select(
                number => client.Query<Part?>(new ReadPart { Blob = blob.Id, Number = number }, atLeast, cancellationToken));
            foreach (var (part, _) in await Task.WhenAll(reads).ConfigureAwait(false))
            {
                if (part is null)
                    return false;
                part.Data.CopyTo(bytes, length);
                length += part.Data.Length;
            }
        }

        if (length != blob.Length)
            throw new InvalidDataException($"The parts of a stored payload have {length} bytes instead of {blob.Length}.");
        (payload.Data, payload.Blob) = (UnsafeByteOperations.UnsafeWrap(bytes), null);
        return true;
    }
}
