using System.Collections;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;

namespace Released;

internal static class Support
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    public static string Logging =>
        $"akka {{ loglevel = {Environment.GetEnvironmentVariable("SMR_LOG") ?? "ERROR"}, stdout-loglevel = OFF }}";

    public static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    public static string Text(byte[]? bytes) => bytes is null ? "null" : Encoding.UTF8.GetString(bytes);

    public static IEnumerable<int> UpTo(int last) => Enumerable.Range(1, last);

    /// <summary>The folder "client" has what callers keep outside the cluster: offsets, positions, proofs and policies.</summary>
    public static void Save<T>(string name, T value) => File.WriteAllText($"client/{name}.json", JsonSerializer.Serialize(value));

    public static T Load<T>(string name) => JsonSerializer.Deserialize<T>(File.ReadAllText($"client/{name}.json"))!;

    public static void Require(bool condition, [CallerArgumentExpression(nameof(condition))] string what = "")
    {
        if (!condition)
            throw new InvalidOperationException($"Not as planned: {what}");
    }

    public static string Show(object? value) =>
        value is IEnumerable items and not string ? $"[{string.Join(", ", items.Cast<object?>().Select(Show))}]" : $"{value}";

    /// <summary>Compares two values by their text.</summary>
    public static void RequireEqual(object? expected, object? actual, [CallerArgumentExpression(nameof(actual))] string what = "") =>
        Require(Show(expected) == Show(actual), $"{what} is {Show(actual)} instead of {Show(expected)}");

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

            await Task.Delay(100); // The polling interval. The step decides when the wait ends.
        }

        throw new TimeoutException($"Waited in vain until {what}. {last?.Message}");
    }
}
