namespace Akka.Smr.Protocol.Serialization.Json;

/// <summary>
/// A JSON writer that carries the payload's purpose and enforces the reader's depth limit, so that it never writes unreadable output.
/// </summary>
internal sealed class PayloadWriter(TextWriter text, PayloadUse use) : DepthLimitedWriter(text, UserJson.MaxNestingDepth)
{
    private readonly TextWriter _text = text;

    /// <summary>The member that this thread is about to write, if it is unset. A contract's callbacks cannot reach the writer.</summary>
    [field: ThreadStatic]
    public static string? UnsetMember { get; set; }

    public PayloadUse Use => use;

    public override void WritePropertyName(string name)
    {
        MarkIfUnset(name);
        base.WritePropertyName(name);
    }

    public override void WritePropertyName(string name, bool escape)
    {
        MarkIfUnset(name);
        base.WritePropertyName(name, escape);
    }

    protected override void Dispose(bool disposing)
    {
        UnsetMember = null;
        base.Dispose(disposing);
    }

    private void MarkIfUnset(string name)
    {
        if (name == UnsetMember)
            _text.Write((char)ComparisonForm.UnsetMark);
        UnsetMember = null;
    }
}
