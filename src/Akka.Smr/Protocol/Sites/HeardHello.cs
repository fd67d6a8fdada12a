namespace Akka.Smr.Protocol.Sites;

/// <summary>The last hello of another node.</summary>
/// <param name="Hello">The hello.</param>
/// <param name="At">The time of its arrival on the monotonic clock.</param>
internal sealed record HeardHello(SiteHello Hello, TimeSpan At)
{
    /// <summary>The feature level that the node can read. Under a hold, that is higher than the level to which it agrees.</summary>
    public int SupportedLevel => Hello.SupportedLevel ?? Hello.EntryVersion;
}
