namespace Akka.Smr.Protocol.Serialization.Json;

/// <summary>Knows what it writes for, and refuses to nest deeper than a reader goes, so that nothing is written which can't be read.</summary>
internal sealed class PayloadWriter(TextWriter text, PayloadUse use) : DepthLimitedWriter(text, UserJson.MostDepth)
{
    public PayloadUse Use => use;
}
