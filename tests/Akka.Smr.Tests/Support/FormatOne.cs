using Akka.Actor;
using Akka.Persistence;

namespace Akka.Smr.Tests.Support;

/// <summary>
/// The storage of member n1 of group "store" as written by a released version: stored format 1, with serializer id 4100. The journal was
/// trimmed after a snapshot at entry 6.
/// </summary>
internal static class FormatOne
{
    private const int Serializer = 4100;

    /// <summary>The journal's events, by persistence id, sequence number and manifest.</summary>
    private static readonly (string Id, long SequenceNr, string Manifest, string Bytes)[] Events =
    [
        ("smr:store:n1", 1, "JI1",
            "ChkKBXN0b3JlEann/yLi33YkGROjjIXznj6FEe986bkI9PWx"),
        ("smr:store:n1:853e9ef3858ca313", 9, "J1",
            "CsICChIKEIgfqdiwRkzhi2NcLi7h/5wSEgmp5/8i4t92JBETo4yF854+hRgBIAkoATISCann/yLi33YkEROjjIXznj6FOvsBChIKEIgfqdiwRkzhi2Nc" +
            "Li7h/5wSBAgGEAEaxAEBA9pDbWlB3pUNJWixiO77LpoBAAAlAAAAAAAAAG4zfGFra2EudGNwOi8vS2V5VmFsdWVAMTI3LjAuMC4xOjQ0MTOp5/8i4t92" +
            "JBOjjIXznj6FAQAAJQAAAAAAAABuMXxha2thLnRjcDovL0tleVZhbHVlQDEyNy4wLjAuMTo0NDExmyboMDoRyFH23jM9UdL4OwEAACUAAAAAAAAAbjJ8" +
            "YWtrYS50Y3A6Ly9LZXlWYWx1ZUAxMjcuMC4wLjE6NDQxMgAAKKjgvy0xE6OMhfOePoU4rgVBwlMM4FFnjolQARGbdGHMYXmj3Q=="),
        ("smr:store:n1:853e9ef3858ca313", 10, "J1",
            "CqUBChIKEIgfqdiwRkzhi2NcLi7h/5wSEgmp5/8i4t92JBETo4yF854+hRgBIAooATISCann/yLi33YkEROjjIXznj6FSl8BAAUHAAAAAAAAAAEAAAAA" +
            "AAAA4pLaBQAAAADfvH3Ha1zfCHGu2Ip8DLy6MAAAAAEFAAAAAAAAAAIAAAAAAAAAAQAAAAAAAAAAAAFpEAAAAQBpAQAAAG4CAAAAAAAAAFAJETvuvsvX" +
            "9Baf"),
        ("smr:store:n1:853e9ef3858ca313", 11, "J1",
            "CkQKEgoQiB+p2LBGTOGLY1wuLuH/nBISCann/yLi33YkEROjjIXznj6FGAEgCygCMhIJqef/IuLfdiQRE6OMhfOePoVQCRHkCQo4aGGOlw=="),
        ("smr:store:n1:853e9ef3858ca313", 12, "J1",
            "CnUKEgoQiB+p2LBGTOGLY1wuLuH/nBISCann/yLi33YkEROjjIXznj6FGAEgDCgCMhIJqef/IuLfdiQRE6OMhfOePoVKLwEAAAgAAAAAAAAAAgAAAAAA" +
            "AADiktoFAAAAAAF1q8hrXN8IUpIPXGzHa+YAAAAAUAkR1IGvuestxDI="),
    ];

    /// <summary>The contents of the snapshot store.</summary>
    private static readonly (string Id, long SequenceNr, string Manifest, string Bytes)[] Snapshots =
    [
        ("smr-store-n1-853e9ef3858ca313-snaps", 21969539780, "SL1",
            "ChEJE6OMhfOePoUQBhjEpfLrUQ=="),
        ("smr-store-n1-853e9ef3858ca313-snap-853e9ef3858ca313-6", 368587714309652481, "SP1",
            "Cq4FIgEAAAEGAAAAAAAAAAEAAAAAAAAAKPCvBQAAAAAkGlPHa1zfCAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAQAAAAAAAAABAAAAAAAA" +
            "AHGWSYcuUypNAAEAAAAAAgAAAAAAAAABAAAAAAAAAMaT4e+WY7h1AAwAAAABaRAAAAEAdP////8DAAAAAAAAAAEAAAAAAAAAwtUhPyp7pb8ADAAAAAFp" +
            "EAAAAQB0/////wQAAAAAAAAAAQAAAAAAAAAeoMEtNgDEIQAMAAAAAWkQAAABAHT/////BQAAAAAAAAABAAAAAAAAADrUP1zou5roAAEAAAAABgAAAAAA" +
            "AAABAAAAAAAAAHts/F17YnXwAA0AAAABaRAAAAEAdAEAAAA1RgEAAAMCAAAAAAAAAAIAAAAAAAAABAAAAAAAAAA3MzMxAAAAAAAAAADROKgFAAAAAAAA" +
            "AAAAAAAABQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAKPCvBQAAAAAAAAAAAAAAAAQAAAAAAAAAAgAAAAAAAAABAAAAAAAAAAEdAAAAAAAAAAACAAAAAAAA" +
            "AAEAAAAAAAAAAWkQAAABAHT/////AgAAAAAAAAACAAAAAAAAAAEdAAAAAAAAAAADAAAAAAAAAAEAAAAAAAAAAWkQAAABAHT/////AgAAAAAAAAADAAAA" +
            "AAAAAAEdAAAAAAAAAAAEAAAAAAAAAAEAAAAAAAAAAWkQAAABAHT/////BQAAAAAAAAABAAAAAAAAAAEeAAAAAAAAAAAGAAAAAAAAAAEAAAAAAAAAAWkQ" +
            "AAABAHQBAAAANQAAAAAAAAAANgAAAAFpEAAAAQBQAQAAAGEDAAAAdi1hAQAAAGIDAAAAdi1iAQAAAGMDAAAAdi1jAQAAAG4BAAAANf////8="),
        ("smr-store-n1-853e9ef3858ca313-snap-853e9ef3858ca313-6", 368587714326429695, "SM1",
            "CvsBChIKEIgfqdiwRkzhi2NcLi7h/5wSBAgGEAEaxAEBA9pDbWlB3pUNJWixiO77LpoBAAAlAAAAAAAAAG4zfGFra2EudGNwOi8vS2V5VmFsdWVAMTI3" +
            "LjAuMC4xOjQ0MTOp5/8i4t92JBOjjIXznj6FAQAAJQAAAAAAAABuMXxha2thLnRjcDovL0tleVZhbHVlQDEyNy4wLjAuMTo0NDExmyboMDoRyFH23jM9" +
            "UdL4OwEAACUAAAAAAAAAbjJ8YWtrYS50Y3A6Ly9LZXlWYWx1ZUAxMjcuMC4wLjE6NDQxMgAAKKjgvy0xE6OMhfOePoU4rgVBwlMM4FFnjokSDAiuBRHC" +
            "UwzgUWeOiQ=="),
        ("smr:store:n1:853e9ef3858ca313:mark", 13, "JM1",
            "CgsJE6OMhfOePoUQDBG348u94Q6k4A=="),
    ];

    /// <summary>Returns the journal's events as a journal would replay them.</summary>
    public static IEnumerable<Persistent> EventsIn(ActorSystem system) =>
        Events.Select(e => new Persistent(Read(system, e.Bytes, e.Manifest), e.SequenceNr, e.Id, writerGuid: "former"));

    /// <summary>Returns the snapshots as a store would load them.</summary>
    public static IEnumerable<SelectedSnapshot> SnapshotsIn(ActorSystem system) =>
        Snapshots.Select(
            s => new SelectedSnapshot(new SnapshotMetadata(s.Id, s.SequenceNr, DateTime.UnixEpoch), Read(system, s.Bytes, s.Manifest)));

    private static object Read(ActorSystem system, string bytes, string manifest) =>
        system.Serialization.Deserialize(Convert.FromBase64String(bytes), Serializer, manifest);
}
