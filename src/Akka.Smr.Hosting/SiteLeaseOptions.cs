using Akka.Configuration;

namespace Akka.Smr.Hosting;

/// <summary>
/// The options of the lease that the primary site holds at a third site. A null option keeps the value from HOCON,
/// <c>akka.smr.site.lease</c>. Apart from <see cref="DataFolder"/>, use the same options on the nodes of all three sites.
/// </summary>
public sealed class SiteLeaseOptions
{
    /// <summary>The lease's group, unless HOCON names another.</summary>
    private const string Group = "site-lease";

    /// <summary>The nodes of the third site, usually one or three: <c>"t1=akka.tcp://bank@10.2.0.1:4051"</c>.</summary>
    public string[]? Members { get; set; }

    /// <summary>The time for which a lease is valid, and for which a promotion waits. The default is 10 s.</summary>
    public TimeSpan? Duration { get; set; }

    /// <summary>
    /// On a node of the third site: the folder in which it stores the lease, on a persistent disk. Null uses the journal named in HOCON.
    /// </summary>
    public string? DataFolder { get; set; }

    /// <summary>Converts the options to HOCON.</summary>
    internal Config ToConfig()
    {
        var section = new HoconSection("akka.smr.site.lease");
        section.Add("members", Members);
        section.Add("duration", Duration);
        return DataFolder is null
            ? section.ToConfig()
            : section.ToConfig().WithFallback(new ReplicatedActorOptions { DataFolder = DataFolder }.ToConfig(Group));
    }
}
