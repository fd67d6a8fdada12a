using System.Buffers;
using System.Text;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Ledger.Verification.Formats;
using Akka.Smr.Ledger.Verification.Trees;

namespace Akka.Smr.Ledger.Clients;

/// <summary>A part of a resource. Only a bundle of entries, which can have 16 MiB, has several.</summary>
/// <param name="Bytes">The content.</param>
/// <param name="TileOrigin">The id of the origin under which a tile never changes; null for a text.</param>
/// <param name="Next">Reads the next page; null for the last.</param>
internal sealed record ResourcePage(ReadOnlyMemory<byte> Bytes, string? TileOrigin = null, Func<Task<ResourcePage>>? Next = null);

/// <summary>Reads the resources of c2sp.org/tlog-tiles and the changes of the policy, by paths with or without an origin's id.</summary>
internal sealed class ResourceReader(TreeReader tree)
{
    public static bool HasOrigin(string path) => LedgerPaths.Split(path).OriginId.Length > 0;

    public static bool IsCheckpoint(string path) => LedgerPaths.Split(path).Resource == LedgerPaths.Checkpoint;

    /// <summary>Returns true for the path at which a verifier looks for a change of the policy, without a sign that there is one.</summary>
    public static bool IsPolicyProbe(string path) => path.StartsWith($"{LedgerPaths.Policy}/", StringComparison.Ordinal);

    public async Task<Head> Head() => (await tree.Latest<Head>(new GetHead()).ConfigureAwait(false))!;

    /// <summary>Returns a whole resource; null if it does not exist.</summary>
    public async Task<byte[]?> Fetch(string path)
    {
        if (await Open(path).ConfigureAwait(false) is not { } page)
            return null;
        var all = new ArrayBufferWriter<byte>();
        for (all.Write(page.Bytes.Span); page.Next is { } next; all.Write(page.Bytes.Span))
            page = await next().ConfigureAwait(false);
        return all.WrittenSpan.ToArray();
    }

    /// <summary>Returns the first page of a resource; null if it does not exist.</summary>
    public async Task<ResourcePage?> Open(string path)
    {
        var (originId, rest) = LedgerPaths.Split(path);
        if (rest == LedgerPaths.Checkpoint)
            return Encode(await tree.Checkpoint(originId).ConfigureAwait(false));
        if (rest.Split('/') is [LedgerPaths.Policy, var number] && int.TryParse(number, out var version))
            return Encode(await PolicyChange(version).ConfigureAwait(false));
        if (Tile.Parse(rest, long.MaxValue) is not { } tile)
            return null;

        var query = new GetCheckpoint { OriginId = originId, MinSize = EndOf(tile) };
        if (await tree.Immutable<Published>(query).ConfigureAwait(false) is not { } covering)
            return null;
        originId = LedgerCheckpoint.Parse(covering.Note).OriginId;
        if (tile.IsBundle)
            return await Entries(originId, tile.NodeAt(0).Start, EndOf(tile)).ConfigureAwait(false);
        var hashes = await tree.Hashes(originId, Enumerable.Range(0, tile.Width).Select(tile.NodeAt)).ConfigureAwait(false);
        return new ResourcePage(hashes.SelectMany(static hash => hash).ToArray(), originId);
    }

    /// <summary>Returns the id of the current origin if a path names an earlier one; otherwise null.</summary>
    public async Task<string?> SuccessorOf(string path)
    {
        if (!HasOrigin(path))
            return null;

        // An id starts with the time at which its origin began.
        var current = LedgerPaths.IdOf((await Head().ConfigureAwait(false)).Origin);
        return string.CompareOrdinal(current, LedgerPaths.Split(path).OriginId) > 0 ? current : null;
    }

    private static long EndOf(Tile tile) => tile.NodeAt(tile.Width - 1).End;

    private static ResourcePage? Encode(object? text) => text is null ? null : new ResourcePage(Encoding.UTF8.GetBytes($"{text}"));

    private async Task<ResourcePage> Entries(string originId, long start, long end)
    {
        var chunk = await tree.Entries(originId, start, end).ConfigureAwait(false);
        var next = start + chunk.Count;
        return new ResourcePage(chunk.Data.Memory, originId, next < end ? () => Entries(originId, next, end) : null);
    }

    private async Task<LedgerProof?> PolicyChange(long version)
    {
        if (await tree.Latest<PolicyChange>(new GetPolicyChange { Version = version }).ConfigureAwait(false) is not { } change)
            return null;
        var (entry, proof) = await tree.Prove(change.Index, LedgerCheckpoint.Parse(change.Note)).ConfigureAwait(false);
        return new LedgerProof(proof.Index, proof.Path, proof.Checkpoint, entry);
    }
}
