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

    /// <summary>The mark of the collection that this thread is about to write; see <see cref="StoredComparers"/>.</summary>
    [field: ThreadStatic]
    public static string? ComparerMark { get; set; }

    public PayloadUse Use => use;

    public override void WriteStartArray()
    {
        base.WriteStartArray();
        if (ComparerMark is { } mark)
            _text.Write(mark);
        ComparerMark = null;
    }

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
        (UnsetMember, ComparerMark) = (null, null);
        base.Dispose(disposing);
    }

    private void MarkIfUnset(string name)
    {
        if (name == UnsetMember)
            _text.Write((char)ComparisonForm.UnsetMark);
        UnsetMember = null;
    }
}
