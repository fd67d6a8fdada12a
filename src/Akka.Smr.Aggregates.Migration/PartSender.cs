using System.Buffers.Binary;
using System.Security.Cryptography;
using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Extensibility;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Migration;

/// <summary>Sends one import with a snapshot as <see cref="ImportPart"/> commands. It continues wherever the shard's leader is.</summary>
/// <param name="system">The actor system.</param>
/// <param name="id">The aggregate's id.</param>
/// <param name="ask">Sends a command to the aggregate, and retries transient failures.</param>
internal sealed class PartSender(ActorSystem system, string id, Func<ImportPart, Task<long>> ask)
{
    private const int MinPartBytes = 64;

    private static readonly TimeSpan WaitForRoom = TimeSpan.FromMilliseconds(200);

    // Only the region knows its limit, so the size is found by halving.
    private int _partBytes = 96 << 10;

    /// <summary>Returns the reply to the import.</summary>
    public async Task<long> Send(object import, CancellationToken cancellationToken)
    {
        var bytes = EntityMessages.Encode(system.Serialization, import);
        if (bytes.Length > ImportPart.MaxLength)
            throw TooLarge(bytes, $"the limit is {ImportPart.MaxLength}. Let the adapter leave out some of its content.");

        var run = new ImportPart(BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(bytes)), bytes.Length, Offset: 0, Bytes: default);
        var reply = ImportPart.Incomplete;
        while (reply == ImportPart.Incomplete)
        {
            await SendParts(run, bytes, cancellationToken).ConfigureAwait(false);
            reply = await ask(run).ConfigureAwait(false);
        }

        await ask(run with { Length = 0 }).ConfigureAwait(false);
        return reply;
    }

    private async Task SendParts(ImportPart run, byte[] bytes, CancellationToken cancellationToken)
    {
        for (var offset = 0; offset < bytes.Length;)
        {
            try
            {
                var part = run with { Offset = offset, Bytes = bytes.AsMemory(offset, Math.Min(_partBytes, bytes.Length - offset)) };
                offset = (int)await ask(part).ConfigureAwait(false);
                if (offset == 0)
                    await new TaskClock(system).Delay(WaitForRoom, cancellationToken).ConfigureAwait(false);
            }
            catch (SmrRejectedException rejected) when (rejected.Reason == SmrRejection.TooLarge && _partBytes > MinPartBytes)
            {
                _partBytes /= 2;
            }
            catch (SmrRejectedException rejected) when (rejected.Reason is SmrRejection.NotHandled or SmrRejection.NotYetHandled)
            {
                throw TooLarge(bytes, $"a node of the region takes no snapshot in parts. Upgrade all its nodes. {rejected.Message}");
            }
        }
    }

    private SmrRejectedException TooLarge(byte[] bytes, string cause) =>
        new(SmrRejection.TooLarge, $"The snapshot of {id} has {bytes.Length} bytes after conversion by the adapter, but {cause}");
}
