namespace Akka.Smr.Protocol.Compressing;

/// <summary>Receives the outcome of each message that the settings select for compression. It is called from any thread.</summary>
internal interface ICompressionObserver
{
    void OnCompressed(Traffic traffic, int plainBytes, int compressedBytes);

    /// <summary>The message was sent uncompressed, because the peer has not shown that it can decompress.</summary>
    void OnUnsupported(Traffic traffic, int plainBytes);

    /// <summary>The message was sent uncompressed, because it or the messages before it did not shrink enough.</summary>
    void OnIncompressible(Traffic traffic, int plainBytes);
}
