using System.Globalization;
using System.Runtime.Serialization;
using System.Text;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Storage.Slots;

/// <summary>The stored forms of claims and renewals: lines of text, of which the first names the format.</summary>
internal static class SlotRecords
{
    private const string ClaimFormat = "claim 1";
    private const string WriterClaimFormat = "claim 2";
    private const string RenewalFormat = "renewal 1";
    private const string Released = "released";
    private const string Oldest = "oldest";
    private const string Spares = "spares";

    /// <summary>The persistence id of a slot's claims in the journal, and of their renewals in the snapshot store.</summary>
    public static string IdOf(GroupSettings settings, int slot) =>
        string.Create(CultureInfo.InvariantCulture, $"smr:=slot:{settings.Name}:{slot}");

    /// <summary>The persistence id of a slot's position in the snapshot store; see <see cref="StoredClaim"/>.</summary>
    public static string PositionIdOf(GroupSettings settings, int slot) =>
        string.Create(CultureInfo.InvariantCulture, $"smr:=position:{settings.Name}:{slot}");

    public static SnapshotPiece Of(SlotClaim claim) =>
        Join(claim.HasWriter ? WriterClaimFormat : ClaimFormat, claim.Member, claim.Address, Show(claim.Process));

    public static SnapshotPiece Renewal(long count, ClusterNote cluster) => Renewal(Show(count), cluster);

    public static SnapshotPiece Release(ClusterNote cluster) => Renewal(Released, cluster);

    /// <summary>Throws <see cref="SerializationException"/> if the record has another format.</summary>
    public static SlotClaim ReadClaim(long number, object? stored) =>
        Split(stored) is [var format and (ClaimFormat or WriterClaimFormat), var member, var address, var process, ..]
        && Parse(process) is { } id
            ? new SlotClaim(number, member, address, id) { HasWriter = format == WriterClaimFormat }
            : throw new SerializationException($"claim {number} of a slot has an unknown format");

    /// <summary>Adds a renewal to a view. One that is missing or unreadable counts as none, which only lets the slot expire.</summary>
    public static SlotView WithRenewal(SlotView view, object? stored) => Split(stored) is [RenewalFormat, var value, .. var rest]
        ? view with { Renewals = Parse(value) ?? 0, IsReleased = value == Released, Cluster = ReadCluster(rest) }
        : view;

    private static SnapshotPiece Renewal(string value, ClusterNote cluster) =>
        Join(RenewalFormat, value, string.Join(' ', [Oldest, .. cluster.Oldest]), $"{Spares} {Show(cluster.Spares)}");

    private static ClusterNote? ReadCluster(string[] lines) =>
        Array.ConvertAll(lines, static line => line.Split(' ')) is [[Oldest, .. var oldest], [Spares, var spares], ..]
            ? new ClusterNote(oldest, (int)(Parse(spares) ?? 0))
            : null;

    private static string Show(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static long? Parse(string text) => long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static SnapshotPiece Join(params string[] lines) => new(Encoding.UTF8.GetBytes(string.Join('\n', lines)));

    private static string[] Split(object? stored) =>
        stored is SnapshotPiece piece ? Encoding.UTF8.GetString(piece.Bytes.Span).Split('\n') : [];
}
