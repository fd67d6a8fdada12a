namespace Akka.Smr.Protocol.Serialization.Json;

/// <summary>
/// A JSON writer that carries the payload's purpose and enforces the reader's depth limit, so that it never writes unreadable output.
/// </summary>
internal sealed class PayloadWriter(TextWriter text, PayloadUse use) : DepthLimitedWriter(text, UserJson.MaxNestingDepth)
{
    public PayloadUse Use => use;
}
