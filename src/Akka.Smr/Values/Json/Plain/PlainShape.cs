using System.Buffers;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Values.Json.Plain;

/// <summary>The destination of <see cref="PlainJson"/>.</summary>
/// <param name="Bytes">The JSON so far.</param>
/// <param name="Use">The purpose of the payload.</param>
/// <param name="MarksUnset">True if the payload has a <see cref="ComparisonForm"/>.</param>
internal readonly record struct PlainOutput(ArrayBufferWriter<byte> Bytes, PayloadUse Use, bool MarksUnset)
{
    public void Write(ReadOnlySpan<byte> text)
    {
        text.CopyTo(Bytes.GetSpan(text.Length));
        Bytes.Advance(text.Length);
    }
}

/// <summary>Writes and reads the values of one declared type. After it has declined, the output or the position is meaningless.</summary>
internal abstract class PlainShape
{
    /// <summary>Advances past a text if the JSON starts with it.</summary>
    public static bool Skip(ref ReadOnlySpan<byte> json, scoped ReadOnlySpan<byte> text)
    {
        if (!json.StartsWith(text))
            return false;
        json = json[text.Length..];
        return true;
    }

    /// <summary>Writes a value. Returns false to decline.</summary>
    public bool TryWrite(in PlainOutput to, object? value)
    {
        if (value is not null)
            return TryWriteValue(to, value);
        to.Write("null"u8);
        return true;
    }

    /// <summary>Reads a value and advances past it. Returns false to decline.</summary>
    public bool TryRead(ref ReadOnlySpan<byte> json, bool allowsNull, out object? value)
    {
        value = null;
        return Skip(ref json, "null"u8) ? allowsNull : (value = ReadValue(ref json)) is not null;
    }

    protected abstract bool TryWriteValue(in PlainOutput to, object value);

    /// <summary>Reads a value other than null. Returns null to decline.</summary>
    protected abstract object? ReadValue(ref ReadOnlySpan<byte> json);
}
