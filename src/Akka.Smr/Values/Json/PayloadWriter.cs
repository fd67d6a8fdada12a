using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Values.Json;

/// <summary>
/// A JSON writer that carries the payload's purpose and enforces the reader's depth limit, so that it never writes unreadable output.
/// </summary>
internal sealed class PayloadWriter(TextWriter text, PayloadUse use) : DepthLimitedWriter(text, UserJson.MaxNestingDepth)
{
    private readonly TextWriter _text = text;

    public PayloadUse Use => use;

    public override void WriteStartArray()
    {
        base.WriteStartArray();
        var session = PayloadSession.Current;
        if (session.ComparerMark is { } mark)
            _text.Write(mark);
        session.ComparerMark = null;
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
        var session = PayloadSession.Current;
        (session.UnsetMember, session.ComparerMark) = (null, null);
        base.Dispose(disposing);
    }

    private void MarkIfUnset(string name)
    {
        var session = PayloadSession.Current;
        if (name == session.UnsetMember)
            _text.Write((char)ComparisonForm.UnsetMark);
        session.UnsetMember = null;
    }
}
