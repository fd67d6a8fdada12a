using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;
using KeyValue.TestHooks;

namespace KeyValue.Store;

/// <summary>
/// Serializes the store's messages as a one-letter manifest and their fields. The plugin serializes each command once, at the proxy, and
/// deserializes it once per replica. The journal, the network and the log carry those bytes. Never reuse a manifest for another message,
/// because old logs contain it.
/// </summary>
internal sealed class StoreSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    /// <summary>Akka reserves the ids up to 40. This id is written into every log, so it must never change.</summary>
    public override int Identifier => 4201;

    public override string Manifest(object o) => o switch
    {
        Put => "p",
        PutFor => "T",
        Expire => "E",
        Delete => "d",
        Append => "a",
        Increment => "i",
        CompareAndSet => "c",
        Fetch => "f",
        Get => "g",
        Text => "t",
        Swapped => "s",
        Piece => "P",
        Throw => "X",
        Sleep => "S",
        KillChild => "K",
        _ => throw Unknown(o.GetType().ToString()),
    };

    public override byte[] ToBinary(object obj) => obj switch
    {
        Put put => StoreWriter.Texts(put.Key, put.Value),
        PutFor put => TextsAndNumber(put.Milliseconds, put.Key, put.Value),
        Expire expire => StoreWriter.Texts(expire.Key),
        Delete delete => StoreWriter.Texts(delete.Key),
        Append append => StoreWriter.Texts(append.Key, append.Value),
        Increment increment => TextsAndNumber(increment.By, increment.Key),
        CompareAndSet cas => StoreWriter.Texts(cas.Key, cas.Expected, cas.Value),
        Fetch fetch => StoreWriter.Texts(fetch.Key),
        Get get => StoreWriter.Texts(get.Key),
        Text text => StoreWriter.Texts(text.Value),
        Swapped swapped => [swapped.Done ? (byte)1 : (byte)0],
        Piece piece => Entries(piece.Entries),
        Throw @throw => StoreWriter.Texts(@throw.Key),
        Sleep sleep => TextsAndNumber(sleep.Milliseconds, sleep.Key),
        KillChild kill => StoreWriter.Texts(kill.Key),
        _ => throw Unknown(obj.GetType().ToString()),
    };

    public override object FromBinary(byte[] bytes, string manifest)
    {
        if (manifest == "s")
            return bytes is [0 or 1]
                ? new Swapped(bytes[0] == 1)
                : throw new SerializationException("A Boolean must be a single byte, 0 or 1.");

        var reader = new StoreReader(bytes);
        object message = manifest switch
        {
            "p" => new Put(reader.Read(), reader.Read()),
            "T" => new PutFor(reader.Read(), reader.Read(), reader.ReadNumber()),
            "E" => new Expire(reader.Read()),
            "d" => new Delete(reader.Read()),
            "a" => new Append(reader.Read(), reader.Read()),
            "i" => new Increment(reader.Read(), reader.ReadNumber()),
            "c" => new CompareAndSet(reader.Read(), reader.ReadOptional(), reader.Read()),
            "f" => new Fetch(reader.Read()),
            "g" => new Get(reader.Read()),
            "t" => new Text(reader.ReadOptional()),
            "P" => new Piece(ReadEntries(ref reader)),
            "X" => new Throw(reader.Read()),
            "S" => new Sleep(reader.Read(), reader.ReadNumber()),
            "K" => new KillChild(reader.Read()),
            _ => throw Unknown(manifest),
        };
        reader.End();
        return message;
    }

    private static byte[] TextsAndNumber(long number, params ReadOnlySpan<string> texts)
    {
        var size = sizeof(long);
        foreach (var text in texts)
            size += StoreWriter.SizeOf(text);
        var writer = new StoreWriter(size);
        foreach (var text in texts)
            writer.Write(text);
        writer.Write(number);
        return writer.Bytes;
    }

    private static byte[] Entries(IReadOnlyList<KeyValuePair<string, string>> entries)
    {
        var size = entries.Sum(entry => StoreWriter.SizeOf(entry.Key) + StoreWriter.SizeOf(entry.Value));
        var writer = new StoreWriter(size);
        foreach (var (key, value) in entries)
        {
            writer.Write(key);
            writer.Write(value);
        }

        return writer.Bytes;
    }

    private static List<KeyValuePair<string, string>> ReadEntries(ref StoreReader reader)
    {
        var entries = new List<KeyValuePair<string, string>>();
        while (!reader.IsAtEnd)
            entries.Add(KeyValuePair.Create(reader.Read(), reader.Read()));
        return entries;
    }

    private static SerializationException Unknown(string what) => new($"Unknown store message or manifest [{what}].");
}
