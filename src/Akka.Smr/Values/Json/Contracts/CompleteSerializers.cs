using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Json.Plain;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;

namespace Akka.Smr.Values.Json.Contracts;

/// <summary>The serializers of <see cref="PayloadFormatVersion.Fourth"/>, either with or without the <see cref="CommonTypes"/>.</summary>
internal sealed class CompleteSerializers
{
    private readonly JsonSerializer _reader;
    private readonly JsonSerializer _unionReader;

    /// <param name="settingsOf">Returns the settings for one kind of <see cref="CompleteContracts"/>.</param>
    /// <param name="hasFastPath">False if the user has configured a binder or a converter.</param>
    /// <param name="hasCommonTypes">True if the contracts have the <see cref="CommonTypes"/>.</param>
    public CompleteSerializers(SettingsFactory settingsOf, bool hasFastPath, bool hasCommonTypes)
    {
        Trees = JsonSerializer.Create(settingsOf(isGraph: false));
        var reading = settingsOf(isGraph: false, reads: true);
        (_reader, _unionReader) = (JsonSerializer.Create(reading), JsonSerializer.Create(reading));
        if (hasCommonTypes)
        {
            _reader.ReferenceResolver = _unionReader.ReferenceResolver = new NamedInstanceReferences();
            _unionReader.Converters.Add(LossyConversions.BufferedIntegers);
        }

        ComparedTrees = JsonSerializer.Create(settingsOf(isGraph: false, isCompared: true));
        Graphs = settingsOf(isGraph: true);
        ComparedGraphs = settingsOf(isGraph: true, isCompared: true);
        Converting = settingsOf(isGraph: false, reads: true, converts: true);
        Plain = hasFastPath ? new PlainJson(new PlainShapes(ComparedTrees.ContractResolver)) : null;
    }

    public delegate JsonSerializerSettings SettingsFactory(
        bool isGraph, bool isCompared = false, bool reads = false, bool converts = false);

    public JsonSerializer Trees { get; }

    public JsonSerializer ComparedTrees { get; }

    public JsonSerializerSettings Graphs { get; }

    public JsonSerializerSettings ComparedGraphs { get; }

    /// <summary>The settings for the second attempt to read; see <see cref="ChangedTypes"/>.</summary>
    public JsonSerializerSettings Converting { get; }

    /// <summary>The fast path, or null.</summary>
    public PlainJson? Plain { get; }

    /// <summary>Returns the reader of a payload. Json.NET buffers the fields of an F# union, so their integers need a check.</summary>
    public JsonSerializer ReaderOf(ReadOnlySpan<byte> json) => json.IndexOf("\",\"Fields\":["u8) < 0 ? _reader : _unionReader;
}
