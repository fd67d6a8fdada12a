using System.Buffers;
using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Unicode;
using Akka.Smr.Values.Json.Converters;
using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;

namespace Akka.Smr.Values.Json.Plain;

/// <summary>The shapes of strings, numbers and the other values that are a single JSON token.</summary>
internal static class PlainScalars
{
    private static readonly SearchValues<byte> NumberBytes = SearchValues.Create("0123456789+-.E"u8);

    private static readonly Dictionary<Type, PlainShape> Known = new()
    {
        [typeof(string)] = new Text(static (value, _) => (string)value, static text => text),
        [typeof(Guid)] = new Text(
            static (value, _) => value.ToString(), static text => Guid.TryParseExact(text, "D", out var id) ? id : null),
        [typeof(bool)] = new Truth(),
        [typeof(byte)] = new Integer<byte>(),
        [typeof(short)] = new Integer<short>(),
        [typeof(int)] = new Integer<int>(),
        [typeof(uint)] = new Integer<uint>(),
        [typeof(long)] = new Integer<long>(),
        [typeof(double)] = new Real(),
    };

    /// <summary>Returns the shape of a type whose contract has this converter; null if it has none.</summary>
    public static PlainShape? Of(Type type, JsonConverter? converter) => converter switch
    {
        EnumConverter => new Text(
            static (value, _) => PayloadSession.Rules.WritesEnumNames ? EnumNames.StoredNameOf((Enum)value) : null,
            name => EnumNames.ValueOf(type, name)),
        LosslessScalarConverter exact when type.IsValueType => new Text(exact.TextOf, exact.ReadIfLossless),
        _ => converter == LossyConversions.ConverterFor(type) ? Known.GetValueOrDefault(type) : null,
    };

    private static ReadOnlySpan<byte> TakeNumber(scoped ref ReadOnlySpan<byte> json)
    {
        var number = json[..Math.Max(0, json.IndexOfAnyExcept(NumberBytes))];
        json = json[number.Length..];
        return number;
    }

    /// <summary>A value that is stored as a string. Both functions return null to decline.</summary>
    private sealed class Text(Func<object, PayloadUse, string?> format, Func<string, object?> parse) : PlainShape
    {
        private static readonly byte[] Special = [.. Enumerable.Range(0, ' ').Select(static code => (byte)code), .. "\"\\"u8];
        private static readonly SearchValues<byte> SpecialBytes = SearchValues.Create(Special);
        private static readonly SearchValues<char> Escaped = SearchValues.Create(Encoding.ASCII.GetString(Special) + "\u0085\u2028\u2029");

        protected override bool TryWriteValue(in PlainOutput to, object value)
        {
            if (format(value, to.Use) is not { } text)
                return false;
            var content = text.AsSpan().ContainsAny(Escaped) ? JsonConvert.ToString(text).AsSpan()[1..^1] : text;
            var bytes = to.Bytes.GetSpan(Encoding.UTF8.GetByteCount(content) + 2);
            if (Utf8.FromUtf16(content, bytes[1..], out _, out var length, replaceInvalidSequences: false) != OperationStatus.Done)
                return false;
            bytes[0] = bytes[length + 1] = (byte)'"';
            to.Bytes.Advance(length + 2);
            return true;
        }

        protected override object? ReadValue(ref ReadOnlySpan<byte> json)
        {
            if (json is not [(byte)'"', .. var rest] || rest.IndexOfAny(SpecialBytes) is not (>= 0 and var end))
                return null;
            if (rest[end] != '"')
                return ReadEscaped(ref json);
            json = rest[(end + 1)..];
            return parse(Encoding.UTF8.GetString(rest[..end]));
        }

        private object? ReadEscaped(ref ReadOnlySpan<byte> json)
        {
            var reader = new System.Text.Json.Utf8JsonReader(json);
            reader.Read();
            json = json[(int)reader.BytesConsumed..];
            return parse(reader.GetString()!);
        }
    }

    private sealed class Truth : PlainShape
    {
        protected override bool TryWriteValue(in PlainOutput to, object value)
        {
            to.Write((bool)value ? "true"u8 : "false"u8);
            return true;
        }

        protected override object? ReadValue(ref ReadOnlySpan<byte> json) =>
            Skip(ref json, "true"u8) ? true : Skip(ref json, "false"u8) ? false : null;
    }

    private sealed class Integer<T> : PlainShape
        where T : struct, IBinaryInteger<T>
    {
        private const int MaxBytes = 20;

        protected override bool TryWriteValue(in PlainOutput to, object value)
        {
            var fits = ((T)value).TryFormat(to.Bytes.GetSpan(MaxBytes), out var length, default, CultureInfo.InvariantCulture);
            to.Bytes.Advance(length);
            return fits;
        }

        // Json.NET reads a number with a leading zero as octal.
        protected override object? ReadValue(ref ReadOnlySpan<byte> json) =>
            TakeNumber(ref json) is var text and not ([(byte)'0', _, ..] or [(byte)'-', (byte)'0', ..] or [(byte)'+', ..])
            && T.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
                ? number
                : null;
    }

    private sealed class Real : PlainShape
    {
        protected override bool TryWriteValue(in PlainOutput to, object value)
        {
            Encoding.UTF8.GetBytes(JsonConvert.ToString((double)value), to.Bytes);
            return double.IsFinite((double)value);
        }

        // Any other text may be that of another type, and may lose digits.
        protected override object? ReadValue(ref ReadOnlySpan<byte> json) =>
            TakeNumber(ref json) is var text && double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            && Ascii.Equals(text, JsonConvert.ToString(number))
                ? number
                : null;
    }
}
