using Akka.Smr.Serialization;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>
/// The manifests of stored records, which both <see cref="StorageEnvelope"/> and <see cref="SmrSerializer"/> use. The serializer's table
/// holds all other manifests and states the rules for new ones.
/// </summary>
internal static class Manifests
{
    public const string JournalRecord = "J1";
    public const string StorageIdentity = "JI1";
    public const string HighWaterMark = "JM1";
    public const string MarkList = "JL1";

    public const string SnapshotPiece = "SP1";
    public const string SnapshotManifest = "SM1";
    public const string SnapshotList = "SL1";

    public const string SiteState = "DS1";
}
