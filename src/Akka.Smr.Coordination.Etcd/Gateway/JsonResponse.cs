using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace Akka.Smr.Coordination.Etcd.Gateway;

/// <summary>Writes the replies and the error of one call, in the envelopes of etcd's gateway.</summary>
internal sealed class JsonResponse(HttpResponse response) : IServerStreamWriter<object>
{
    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private bool _isStream;

    public WriteOptions? WriteOptions { get; set; }

    /// <summary>Makes the response a stream, with one line for each reply.</summary>
    public IServerStreamWriter<object> AsStream()
    {
        _isStream = true;
        return this;
    }

    public Task WriteAsync(object message) => WriteAsync(message, CancellationToken.None);

    public Task WriteAsync(object message, CancellationToken cancellationToken) =>
        Send("result", json => EtcdJson.Write(json, (IMessage)message), cancellationToken);

    public Task Fail(Status status)
    {
        var code = HttpCodeOf(status.StatusCode);
        if (!response.HasStarted)
            response.StatusCode = code;
        return Send("error", Write, CancellationToken.None);

        void Write(Utf8JsonWriter json)
        {
            json.WriteStartObject();
            if (_isStream)
            {
                json.WriteNumber("grpc_code", (int)status.StatusCode);
                json.WriteNumber("http_code", code);
                json.WriteString("http_status", ReasonPhrases.GetReasonPhrase(code));
            }
            else
            {
                json.WriteString("error", status.Detail);
                json.WriteNumber("code", (int)status.StatusCode);
            }

            json.WriteString("message", status.Detail);
            json.WriteEndObject();
        }
    }

    private static int HttpCodeOf(StatusCode code) => code switch
    {
        StatusCode.InvalidArgument or StatusCode.OutOfRange => StatusCodes.Status400BadRequest,
        StatusCode.Unauthenticated => StatusCodes.Status401Unauthorized,
        StatusCode.PermissionDenied => StatusCodes.Status403Forbidden,
        StatusCode.NotFound => StatusCodes.Status404NotFound,
        StatusCode.Cancelled => StatusCodes.Status408RequestTimeout,
        StatusCode.FailedPrecondition => StatusCodes.Status412PreconditionFailed,
        StatusCode.ResourceExhausted => StatusCodes.Status429TooManyRequests,
        StatusCode.Unimplemented => StatusCodes.Status501NotImplemented,
        StatusCode.Unavailable => StatusCodes.Status503ServiceUnavailable,
        _ => StatusCodes.Status500InternalServerError,
    };

    // One write makes one HTTP chunk. Some clients parse each chunk by itself.
    private async Task Send(string envelope, Action<Utf8JsonWriter> write, CancellationToken cancellationToken)
    {
        var line = Format(envelope, write);
        if (!response.HasStarted)
            (response.ContentType, response.ContentLength) = ("application/json", _isStream ? null : line.Length);
        await response.Body.WriteAsync(line, cancellationToken).ConfigureAwait(false);
        await response.Body.FlushAsync(cancellationToken).ConfigureAwait(false);
    }

    private ReadOnlyMemory<byte> Format(string envelope, Action<Utf8JsonWriter> write)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(buffer, Options);
        if (_isStream)
        {
            json.WriteStartObject();
            json.WritePropertyName(envelope);
        }

        write(json);
        json.Flush();
        if (_isStream)
            buffer.Write("}\n"u8);
        return buffer.WrittenMemory;
    }
}
