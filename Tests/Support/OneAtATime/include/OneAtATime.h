/* Nothing is imported from this target: it acts by being linked. */
