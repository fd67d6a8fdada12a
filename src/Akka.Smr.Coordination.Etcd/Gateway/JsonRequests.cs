using System.Buffers;
using System.IO.Pipelines;
using System.Text.Json;
using Akka.Smr.Coordination.Etcd.Errors;
using Google.Protobuf;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Gateway;

/// <summary>Reads the JSON objects in a request's body, each as soon as it is complete.</summary>
internal sealed class JsonRequests<T>(PipeReader body, int maxRequestBytes) : IAsyncStreamReader<T>
    where T : class
{
    // A transaction takes three levels, and the KV service refuses one that is nested too deeply.
    private const int MaxDepth = 256;

    // Base64 adds a third, and the names of fields add more.
    private readonly long _maxBytes = (2L * maxRequestBytes) + (512 * 1024);

    // How far the next object has been scanned, so that each part of a large one is scanned once.
    private JsonReaderState _state = Start;
    private long _scanned;

    public T Current { get; private set; } = Activator.CreateInstance<T>();

    private static JsonReaderState Start => new(new JsonReaderOptions { MaxDepth = MaxDepth, AllowMultipleValues = true });

    /// <summary>Reads the only request of a call. An empty body is an empty request.</summary>
    public async Task<T> First(CancellationToken cancellationToken)
    {
        await MoveNext(cancellationToken).ConfigureAwait(false);
        return Current;
    }

    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        while (true)
        {
            var read = await body.ReadAsync(cancellationToken).ConfigureAwait(false);
            var (consumed, examined) = (read.Buffer.Start, read.Buffer.End);
            try
            {
                var isComplete = Scan(read);
                if ((isComplete ? _scanned : read.Buffer.Length) > _maxBytes)
                    throw new RpcException(EtcdError.RequestTooLarge);
                if (isComplete)
                {
                    Current = Parse(read.Buffer.Slice(0, _scanned));
                    consumed = examined = read.Buffer.GetPosition(_scanned);
                    (_state, _scanned) = (Start, 0);
                }

                if (isComplete || read.IsCompleted)
                    return isComplete;
            }
            catch (Exception invalid) when (invalid is JsonException or InvalidOperationException)
            {
                throw new RpcException(new Status(StatusCode.InvalidArgument, $"The request cannot be parsed: {invalid.Message}"));
            }
            finally
            {
                body.AdvanceTo(consumed, examined);
            }
        }
    }

    private static T Parse(ReadOnlySequence<byte> json)
    {
        using var document = JsonDocument.Parse(json, new JsonDocumentOptions { MaxDepth = MaxDepth });
        var request = Activator.CreateInstance<T>();
        EtcdJson.Read(document.RootElement, (IMessage)request);
        return request;
    }

    private bool Scan(ReadResult read)
    {
        var reader = new Utf8JsonReader(read.Buffer.Slice(_scanned), read.IsCompleted, _state);
        var isComplete = false;
        while (!isComplete && reader.Read())
            isComplete = reader is { CurrentDepth: 0, TokenType: not (JsonTokenType.StartObject or JsonTokenType.StartArray) };
        (_state, _scanned) = (reader.CurrentState, _scanned + reader.BytesConsumed);
        if (!isComplete && read.IsCompleted && reader.TokenType != JsonTokenType.None)
            throw new JsonException("The body ends inside an object.");
        return isComplete;
    }
}
