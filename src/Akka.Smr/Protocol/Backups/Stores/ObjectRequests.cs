using System.Collections.Concurrent;
using System.Net;
using System.Reflection;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Protocol.Backups.Stores;

/// <summary>Sends the requests for one object or folder with a timeout, and converts failures to <see cref="IOException"/>.</summary>
/// <param name="url">The object or folder.</param>
/// <param name="action">The verb for error messages.</param>
internal sealed class ObjectRequests(BackupUrl url, string action)
{
    private const int TimeoutSeconds = 60;
    private const int MinBytesPerSecond = 64 << 10;

    private static readonly ConcurrentDictionary<BackupUrl, IObjectClient> Clients = new();

    public string Key => url.Key;

    /// <summary>Sends a request and blocks until it has ended.</summary>
    public T Wait<T>(Func<IObjectClient, CancellationToken, Task<T>> request, long bytes = 0) =>
        Send(request, bytes, default).GetAwaiter().GetResult();

    public void Wait(Func<IObjectClient, CancellationToken, Task> request, long bytes) =>
        Send(request, bytes, default).GetAwaiter().GetResult();

    public Task Send(Func<IObjectClient, CancellationToken, Task> request, long bytes, CancellationToken cancellationToken) => Send(
        async (client, token) =>
        {
            await request(client, token).ConfigureAwait(false);
            return true;
        },
        bytes, cancellationToken);

    /// <summary>Sends a request. The number of bytes that it transfers extends its timeout.</summary>
    public async Task<T> Send<T>(Func<IObjectClient, CancellationToken, Task<T>> request, long bytes, CancellationToken cancellationToken)
    {
        // An SDK may block while it looks for credentials, and must not capture the scheduler of an actor that waits for it.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var seconds = TimeoutSeconds + (bytes / MinBytesPerSecond);
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(TimeSpan.FromSeconds(seconds));
        IObjectClient? client = null;
        try
        {
            client = Clients.GetOrAdd(url with { Key = "" }, Connect);
            return await request(client, timeout.Token).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw timeout.IsCancellationRequested
                ? new IOException(Describe($"the service has not answered in {seconds} s", "Check the endpoint and the network."))
                : Convert(failure, client?.ResponseIn(failure));
        }
    }

    private static IObjectClient Connect(BackupUrl bucket) =>
        (IObjectClient)bucket.ClientType!.GetConstructors()[0].Invoke(BindingFlags.DoNotWrapExceptions, null, [bucket], null);

    // The outer exceptions of a network failure only say that the request has failed.
    private static string CauseOf(Exception failure) =>
        failure.InnerException is { } inner && (failure is AggregateException or HttpRequestException || inner is HttpRequestException)
            ? CauseOf(inner)
            : failure.Message;

    // The SDK's exception is not attached, because it may quote a signed request.
    private IOException Convert(Exception failure, (HttpStatusCode Status, string Text)? response) => response switch
    {
        (HttpStatusCode.NotFound, var text) =>
            new FileNotFoundException(Describe(text, $"Check the path, and that \"{url.Bucket}\" exists.")),
        (HttpStatusCode.Forbidden or HttpStatusCode.Unauthorized, var text) =>
            new RequestRefusedException(Describe(text, $"Check the credentials, and their permissions for \"{url.Bucket}\".")),
        (HttpStatusCode.PreconditionFailed, _) => new ObjectChangedException(Describe("it was written meanwhile", "Try again.")),
        (HttpStatusCode.Locked, _) => new RequestRefusedException(Describe(
            "it is in cold storage", "Restore or rehydrate the object with the service's tools, and check the lifecycle rules.")),
        ((HttpStatusCode.NotImplemented or HttpStatusCode.BadRequest) and var status, var text) =>
            new RequestRefusedException(Describe(text, $"The status was {(int)status}.")),
        var (status, text) => new IOException(Describe(text, $"The status was {(int)status}.")),
        null => new IOException(Describe(CauseOf(failure), "Check the endpoint, the network and the credentials.")),
    };

    private string Describe(string cause, string remedy) => $"Cannot {action} \"{url}\": {cause.TrimEnd('.', ' ', '\n')}. {remedy}";
}

/// <summary>The service works, but does not permit or support a request.</summary>
internal sealed class RequestRefusedException(string message) : IOException(message);

/// <summary>An object was replaced while it was read, or exists and must not be overwritten.</summary>
internal sealed class ObjectChangedException(string message) : IOException(message);
