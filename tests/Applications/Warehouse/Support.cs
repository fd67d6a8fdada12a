using System.Text;
using System.Text.Json;

namespace Released;

internal static class Support
{
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    public static string Logging =>
        $"akka {{ loglevel = {Environment.GetEnvironmentVariable("SMR_LOG") ?? "OFF"}, stdout-loglevel = OFF }}";

    public static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    public static string Text(byte[]? bytes) => bytes is null ? "null" : Encoding.UTF8.GetString(bytes);

    public static IEnumerable<int> UpTo(int last) => Enumerable.Range(1, last);

    /// <summary>The folder "client" has what callers keep outside the cluster: offsets, positions, proofs and policies.</summary>
    public static T Load<T>(string name) => JsonSerializer.Deserialize<T>(File.ReadAllText($"client/{name}.json"))!;

    /// <summary>Repeats a step until it returns true without an exception.</summary>
    public static async Task Until(string what, Func<Task<bool>> step)
    {
        using var timeout = new CancellationTokenSource(Patience);
        Exception? last = null;
        while (!timeout.IsCancellationRequested)
        {
            try
            {
                if (await step().WaitAsync(timeout.Token))
                    return;
            }
            catch (Exception failure)
            {
                last = failure is OperationCanceledException ? last : failure;
            }

            await Task.Delay(200); // The polling interval. The step decides when the wait ends.
        }

        throw new TimeoutException($"Waited in vain until {what}. {last?.Message}");
    }
}
