using System.Reflection;
using Akka.Util;

namespace Akka.Smr.TestKit.Loop;

/// <summary>
/// Akka.NET draws the uids of actors and systems, and whom it gossips with, from a source that each thread has, and lets nobody seed it.
/// This is the one private member of it that is touched; a test that compares two processes would notice if it were another one day.
/// </summary>
internal static class AkkaRandomSeeder
{
    private static readonly ThreadLocal<Random> Source =
        (ThreadLocal<Random>?)typeof(ThreadLocalRandom).GetField("_rng", BindingFlags.NonPublic | BindingFlags.Static)?.GetValue(null)
        ?? throw new MissingFieldException("Akka.Util.ThreadLocalRandom has no field _rng: this version of Akka.NET can't be simulated.");

    /// <summary>Starts the sequence of this thread.</summary>
    public static void Seed(ulong seed) => Source.Value = new Random((int)seed);
}
