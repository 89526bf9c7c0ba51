// A target needs a file. Dependencies/Package.swift says why this one exists.
