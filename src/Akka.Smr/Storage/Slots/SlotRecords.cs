using System.Globalization;
using System.Runtime.Serialization;
using System.Text;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Storage.Slots.Failover;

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
    private const string After = "after";
    private const string Seen = "seen";

    /// <summary>The persistence id of a slot's claims in the journal, and of their renewals in the snapshot store.</summary>
    public static string IdOf(GroupSettings settings, int slot) =>
        string.Create(CultureInfo.InvariantCulture, $"smr:=slot:{settings.Name}:{slot}");

    /// <summary>The persistence id of a slot's position in the snapshot store; see <see cref="StoredClaim"/>.</summary>
    public static string PositionIdOf(GroupSettings settings, int slot) =>
        string.Create(CultureInfo.InvariantCulture, $"smr:=position:{settings.Name}:{slot}");

    public static SnapshotPiece Of(SlotClaim claim) => Join(
    [
        claim.HasWriter ? WriterClaimFormat : ClaimFormat, claim.Member, claim.Address, Show(claim.Process),
        .. claim.Predecessors.Length > 0 ? [$"{After} {claim.Predecessors}"] : Array.Empty<string>(),
    ]);

    public static SnapshotPiece Renewal(long count, ClusterNote cluster, WitnessNote? witness = null) =>
        Renewal(Show(count), cluster, witness);

    public static SnapshotPiece Release(ClusterNote cluster, WitnessNote? witness = null) => Renewal(Released, cluster, witness);

    /// <summary>Throws <see cref="SerializationException"/> if the record has another format.</summary>
    public static SlotClaim ReadClaim(long number, object? stored) =>
        Split(stored) is [var format and (ClaimFormat or WriterClaimFormat), var member, var address, var process, .. var rest]
        && Parse(process) is { } id
            ? new SlotClaim(number, member, address, id)
            {
                HasWriter = format == WriterClaimFormat,
                Predecessors = rest is [var line, ..] && line.Split(' ', 2) is [After, var addresses] ? addresses : "",
            }
            : throw new SerializationException($"claim {number} of a slot has an unknown format");

    /// <summary>Adds a renewal to a view. One that is missing or unreadable counts as none, which only lets the slot expire.</summary>
    public static SlotView WithRenewal(SlotView view, object? stored) => Split(stored) is [RenewalFormat, var value, .. var rest]
        ? view with
        {
            Renewals = Parse(value) ?? 0,
            IsReleased = value == Released,
            Cluster = ReadCluster(rest),
            Witness = ReadWitness(rest),
        }
        : view;

    public static SnapshotPiece Join(params string[] lines) => new(Encoding.UTF8.GetBytes(string.Join('\n', lines)));

    public static string[] Split(object? stored) =>
        stored is SnapshotPiece piece ? Encoding.UTF8.GetString(piece.Bytes.Span).Split('\n') : [];

    private static SnapshotPiece Renewal(string value, ClusterNote cluster, WitnessNote? witness) => Join(
    [
        RenewalFormat, value, string.Join(' ', [Oldest, .. cluster.Oldest]), $"{Spares} {Show(cluster.Spares)}",
        .. witness is null ? Array.Empty<string>() : [LineOf(witness)],
    ]);

    private static ClusterNote? ReadCluster(string[] lines) =>
        Array.ConvertAll(lines, static line => line.Split(' ')) is [[Oldest, .. var oldest], [Spares, var spares], ..]
            ? new ClusterNote(oldest, (int)(Parse(spares) ?? 0))
            : null;

    private static string LineOf(WitnessNote witness) =>
        string.Join(' ', [Seen, witness.HasStarted ? "1" : "0", .. witness.Seen.Select(Show)]);

    private static WitnessNote? ReadWitness(string[] lines) =>
        lines is [_, _, var line, ..] && line.Split(' ') is [Seen, var flag, .. var seen]
            ? new WitnessNote(Array.ConvertAll(seen, static number => Parse(number) ?? 0), HasStarted: flag == "1")
            : null;

    private static string Show(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static long? Parse(string text) => long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;
}
